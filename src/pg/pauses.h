/*
 * pauses.h: the server's side of vecext/session_pause.h.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* For _PG_init(). It has an effect only in the postmaster of an embedded server, whose children inherit it. */
void obey_session_pauses();

/* Whether that call had an effect. */
bool is_embedded_server();

/* For emit_log_hook. It may wait. True if the message only serves a pause, and must not be logged. */
bool pause_at_report(const ErrorData *message);

} /* namespace vecext::pg */
