/*
 * transaction.h: ties pending writes and row locks to the session's transaction.
 */
#pragma once

namespace vecext::foreign {

/* Call it before a transaction first keeps either. */
void follow_transaction();

} /* namespace vecext::foreign */
