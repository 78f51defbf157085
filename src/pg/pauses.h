/*
 * pauses.h: the server's side of vecext/pause_signal.h.
 */
#pragma once

namespace vecext::pg {

/* Call it in the postmaster, so that all its children inherit the handler. */
void obey_pause_signal();

} /* namespace vecext::pg */
