/*
 * shortcuts.h: the setting vecext.storage_shortcuts. README.md says what it turns off.
 */
#pragma once

namespace vecext::pg {

/* It may change during a scan, which may then finish the way it began. */
inline bool storage_shortcuts = true;

} /* namespace vecext::pg */
