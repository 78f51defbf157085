/*
 * folder.h: opens a file below a folder by a name that a stranger has chosen.
 *
 * The lookup never leaves the folder, even while somebody changes what is in it. A symbolic link is
 * followed only if it is relative and stays below the folder, like those of a Kubernetes ConfigMap.
 */
#pragma once

#include "base/files/file.h"

namespace vecext::files {

/* Both ways give the same results. */
enum class Lookup : uint8_t {
	kByKernel,   /* openat2, or step by step where Linux is older than 5.6 or a sandbox forbids the call */
	kStepByStep, /* openat, one name at a time */
};

struct FoundFile {
	std::shared_ptr<File> file{}; /* null if no regular file could be opened */
	std::string version{};        /* differs whenever the bytes do; letters, digits and hyphens */
	std::string problem{};        /* why there is no file */
};

/* The folder is looked up anew each time, so it can be replaced while the process runs. Throws only
 * if the process lacks resources or the disk fails. */
FoundFile open_beneath(const std::string &folder, const std::string &name, Lookup lookup = Lookup::kByKernel);

} /* namespace vecext::files */
