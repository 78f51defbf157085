/*
 * origin.h: where the archive of a recovery comes from.
 */
#pragma once

#include "snapshot/context.h"
#include "snapshot/store/store.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

struct FetchedArchive {
	files::BytesPtr bytes;
	std::string stored_as{}; /* its name or path; "" for an upload or a download */
	std::optional<std::string> stored_checksum{};
};

/* Gives the archive as a local file. It may take long, so it is called within the task. */
using Origin = std::function<FetchedArchive(Task &)>;

/* These check at once what they can. The context outlives the result. A file must lie in the folder of
 * snapshots, and a download must be allowed by the settings; otherwise they throw kForbidden. */
Origin url_origin(const Context &context, const std::string &location, const std::string &api_key);
Origin stored_origin(const Context &context, const StoredSnapshot &snapshot, const std::string &name,
					 const std::optional<std::string> &checksum);

/* Returns its bytes. Throws kWrongInput unless they have the `given` checksum, or the stored one if `given` is "".
 * Case does not matter. */
files::BytesPtr verified(const FetchedArchive &archive, const std::string &given, Task &task);

} /* namespace vecext::snapshot */
