/*
 * pauses.h: the server's side of vecext/session_pause.h.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* Call it in the postmaster, so that all its children inherit the handler. */
void obey_session_pauses();

/* For emit_log_hook. It may wait. True if the message only serves a pause, and must not be logged. */
bool pause_at_report(const ErrorData *message);

} /* namespace vecext::pg */
