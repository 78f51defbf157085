/*
 * origin.h: where the archive of a recovery comes from.
 */
#pragma once

#include "snapshot/context.h"
#include "snapshot/store/store.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* Gives the archive as a local file. It may take long, so it is called within the task. */
using Origin = std::function<files::BytesPtr(Task &)>;

/* These check at once what they can. The context outlives the result. A file must lie in the folder of
 * snapshots, and a download must be allowed by the settings; otherwise they throw kForbidden. */
Origin url_origin(const Context &context, const std::string &location, const std::string &api_key);
Origin stored_origin(const Context &context, const StoredSnapshot &snapshot);

/* Throws kWrongInput if it differs. Case does not matter. */
void verify_checksum(const files::BytesPtr &archive, std::string expected, Task &task);

} /* namespace vecext::snapshot */
