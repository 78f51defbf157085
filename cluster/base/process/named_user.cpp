/*
 * named_user.cpp: see named_user.h.
 */
#include "base/process/named_user.h"

#include <sys/stat.h>
#include <unistd.h>

#include <stdexcept>

#include "base/files/descriptor.h"

namespace vecext::process {

namespace {

/* We may be root in another user's directory, so the file must be new. */
void write_passwd(const std::string &path, uid_t uid, gid_t gid)
{
	const std::string entry = "vecextd:x:" + std::to_string(uid) + ":" + std::to_string(gid) + "::/:/bin/false\n";
	unlink(path.c_str());
	const files::Descriptor file(
		files::checked(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), "create", path));
	files::checked(fchmod(file.get(), 0644), "share", path);
	files::checked(write(file.get(), entry.data(), entry.size()), "write", path);
}

std::vector<std::string> environment_with_passwd(const std::string &path)
{
	std::vector<std::string> all{"LD_PRELOAD=libnss_wrapper.so", "NSS_WRAPPER_PASSWD=" + path,
								 "NSS_WRAPPER_GROUP=/dev/null"};
	for (char **entry = environ; *entry; entry++)
		if (const std::string_view text = *entry; !text.starts_with("LD_PRELOAD=") && !text.starts_with("NSS_WRAPPER_"))
			all.emplace_back(text);
	return all;
}

} /* namespace */

Outcome run_with_user_name(ChildSpec spec)
{
	const uid_t uid = spec.user ? spec.user->uid : geteuid();
	if (user_name(uid))
		return run(spec);
	const std::string path = spec.directory + "/.passwd";
	write_passwd(path, uid, spec.user ? spec.user->gid : getegid());
	spec.environment =
		environment_with_passwd(spec.passes_directory ? kPassedDirectory + std::string("/.passwd") : path);
	Outcome outcome = run(spec);
	unlink(path.c_str());
	if (outcome.status != 0 && outcome.output.find("cannot be preloaded") != std::string::npos)
		throw std::runtime_error(spec.arguments.front() + " needs a name for user id " + std::to_string(uid) +
								 ": install libnss-wrapper, or add the id to /etc/passwd");
	return outcome;
}

} /* namespace vecext::process */
