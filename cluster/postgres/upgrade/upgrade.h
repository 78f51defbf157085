/*
 * upgrade.h: vecextd --upgrade-postgres, which moves the embedded database to a newer major version.
 *
 * pg_upgrade copies the files, so the old ones stay usable. workspace.h says why a crash loses nothing.
 */
#pragma once

#include "postgres/embedded_server.h"

namespace vecext::postgres {

/* The target is `server.bin_dir`, or else the newest installation with vecext. `old_bin_dir` is looked for if it
 * is "". Does nothing if the files have the target's version. The caller holds the StorageLock.
 * Changes this process's environment, and throws std::runtime_error. */
void upgrade_server(EmbeddedServer::Options server, const std::string &old_bin_dir);

} /* namespace vecext::postgres */
