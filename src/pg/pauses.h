/*
 * pauses.h: the server's side of vecext/session_pause.h.
 */
#pragma once

namespace vecext::pg {

/* Call it in the postmaster, so that all its children inherit the handler. It sets emit_log_hook. */
void obey_session_pauses();

} /* namespace vecext::pg */
