/* ignored.h: the warnings about settings that are unknown, or that have no effect here. */
#pragma once

#include "config/layers.h"
#include "config/load.h"

namespace vecext::config {

/* Whether it is a key of Qdrant's that nothing needs to read. */
bool has_no_effect(const std::string &key);

/* Call it after all settings were read. Qdrant's own default asks for nothing, so it gets no warning. */
void warn_of_ignored(const Layers &layers, const char *const *environment, Loaded &loaded);

} /* namespace vecext::config */
