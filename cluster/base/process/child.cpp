/*
 * child.cpp: fork and exec. Between the two only what is safe after a fork of a
 * process with threads: system calls on memory prepared before.
 */
#include "base/process/child.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "base/files/descriptor.h"

namespace vecext::process {

namespace {

/* What the child was about to do when it failed; sent through a pipe that the
 * successful exec closes. */
struct Failure {
	enum Step : int { kGroups, kUser, kDirectory, kProgram };

	Step step;
	int error;
};

struct Pipe {
	files::Descriptor read, write;
};

Pipe new_pipe()
{
	int ends[2];
	files::checked(pipe2(ends, O_CLOEXEC), "create", "a pipe");
	return {files::Descriptor(ends[0]), files::Descriptor(ends[1])};
}

[[noreturn]] void give_up(int report, Failure::Step step)
{
	const Failure failure{step, errno};
	const ssize_t written = write(report, &failure, sizeof(failure));
	_exit(written == sizeof(failure) ? 127 : 126);
}

void reset_signals()
{
	for (int signal_number = 1; signal_number < NSIG; signal_number++)
		signal(signal_number, SIG_DFL);
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, nullptr);
}

void take_user(const User &user, int report)
{
	if (setgroups(user.groups.size(), user.groups.data()) != 0 || setgid(user.gid) != 0)
		give_up(report, Failure::kGroups);
	if (setuid(user.uid) != 0)
		give_up(report, Failure::kUser);
}

/* After the change of user, which clears the signal; and for the case that the
 * parent went before it was set. */
void die_with(pid_t parent, int death_signal)
{
	prctl(PR_SET_PDEATHSIG, death_signal);
	if (getppid() != parent)
		_exit(0);
}

/* Opens kPassedDirectory. Returns `report`, which may have had to make way. */
int pass_directory(int directory, int report)
{
	constexpr int kPassed = 3;
	if (report == kPassed)
		report = fcntl(report, F_DUPFD_CLOEXEC, kPassed + 1);
	if (dup2(directory, kPassed) < 0 || fcntl(kPassed, F_SETFD, 0) != 0)
		give_up(report, Failure::kDirectory);
	return report;
}

[[noreturn]] void become(const ChildSpec &spec, char *const *arguments, char *const *environment, int output,
						 int report, pid_t parent)
{
	setsid();
	reset_signals();
	const int passed = spec.passes_directory ? open(spec.directory.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW) : -1;
	if (spec.passes_directory && passed < 0)
		give_up(report, Failure::kDirectory);
	if (spec.user)
		take_user(*spec.user, report);
	die_with(parent, spec.death_signal);
	if (chdir(spec.passes_directory ? "/" : spec.directory.c_str()) != 0)
		give_up(report, Failure::kDirectory);
	const int nothing = open("/dev/null", O_RDONLY);
	dup2(nothing, STDIN_FILENO);
	dup2(output, STDOUT_FILENO);
	dup2(output, STDERR_FILENO);
	/* Libraries open some sockets without O_CLOEXEC; a child that kept one would keep its connection open. */
	close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
	if (spec.passes_directory)
		report = pass_directory(passed, report);
	execve(arguments[0], arguments, environment);
	give_up(report, Failure::kProgram);
}

bool is_closed_to(const User &user, const std::string &folder)
{
	struct stat found {};
	if (stat(folder.c_str(), &found) != 0 || !S_ISDIR(found.st_mode))
		return false;
	const bool is_member = found.st_gid == user.gid || std::ranges::count(user.groups, found.st_gid) > 0;
	return (found.st_mode & (found.st_uid == user.uid ? S_IXUSR : is_member ? S_IXGRP : S_IXOTH)) == 0;
}

/* Names the folders above `path` whose modes keep the child's user out. Empty if there is none. */
std::string access_advice(const ChildSpec &spec, const std::string &path)
{
	std::error_code ignored;
	std::filesystem::path folder;
	std::string closed;
	for (const std::filesystem::path &part : std::filesystem::canonical(path, ignored).parent_path()) {
		folder /= part;
		if (spec.user && is_closed_to(*spec.user, folder))
			closed += " " + shell_word(folder);
	}
	return closed.empty()
			   ? ""
			   : ". A folder above it is closed to that user. Choose another path, or run: chmod a+x" + closed;
}

std::string explain(const ChildSpec &spec, const Failure &failure)
{
	const std::string who = spec.user ? "user " + spec.user->name : "we";
	const std::string why = std::string(": ") + strerror(failure.error);
	switch (failure.step) {
	case Failure::kGroups:
	case Failure::kUser:
		return "cannot become " + who + why;
	case Failure::kDirectory:
		return who + " cannot enter " + spec.directory + why + access_advice(spec, spec.directory);
	case Failure::kProgram:
		return who + " cannot run " + spec.arguments.front() + why + access_advice(spec, spec.arguments.front());
	}
	return why;
}

/* Throws when the child reported a failure instead of running its program. */
void await_exec(const ChildSpec &spec, pid_t pid, int report)
{
	Failure failure;
	ssize_t got;
	do
		got = read(report, &failure, sizeof(failure));
	while (got < 0 && errno == EINTR);
	if (got != sizeof(failure))
		return;
	waitpid(pid, nullptr, 0);
	throw std::runtime_error(explain(spec, failure));
}

std::optional<User> numbered_user(const std::string &ids)
{
	User user{ids, 0, 0, {}};
	const char *end = ids.data() + ids.size();
	const auto uid = std::from_chars(ids.data(), end, user.uid);
	if (uid.ec != std::errc() || *uid.ptr != ':')
		return std::nullopt;
	const auto gid = std::from_chars(uid.ptr + 1, end, user.gid);
	return gid.ec == std::errc() && gid.ptr == end ? std::optional(user) : std::nullopt;
}

/* Servers start side by side, so getpwnam() with its static result will not do. */
std::optional<User> find_user(const std::string &name)
{
	passwd storage{}, *entry = nullptr;
	std::vector<char> texts(65536);
	getpwnam_r(name.c_str(), &storage, texts.data(), texts.size(), &entry);
	if (!entry)
		return numbered_user(name);
	User user{name, entry->pw_uid, entry->pw_gid, std::vector<gid_t>(64)};
	int count = static_cast<int>(user.groups.size());
	if (getgrouplist(name.c_str(), entry->pw_gid, user.groups.data(), &count) < 0) {
		user.groups.resize(static_cast<size_t>(count));
		getgrouplist(name.c_str(), entry->pw_gid, user.groups.data(), &count);
	}
	user.groups.resize(static_cast<size_t>(count));
	return user;
}

std::vector<char *> pointers_to(const std::vector<std::string> &texts)
{
	std::vector<char *> pointers;
	pointers.reserve(texts.size() + 1);
	for (const std::string &text : texts)
		pointers.push_back(const_cast<char *>(text.c_str()));
	pointers.push_back(nullptr);
	return pointers;
}

} /* namespace */

std::optional<std::string> user_name(uid_t uid)
{
	passwd storage{}, *entry = nullptr;
	std::vector<char> texts(65536);
	getpwuid_r(uid, &storage, texts.data(), texts.size(), &entry);
	return entry ? std::optional<std::string>(entry->pw_name) : std::nullopt;
}

std::optional<User> unprivileged_user(const std::string &wanted, const std::string &server)
{
	if (geteuid() != 0)
		return std::nullopt;
	const std::string name = !wanted.empty() ? wanted : find_user("postgres") ? "postgres" : "nobody";
	std::optional<User> user = find_user(name);
	if (!user)
		throw std::runtime_error("there is no user " + name + " to run " + server + " as; set postgres.user");
	return user;
}

/* It tries, because the modes do not tell of access control lists. */
bool can_enter(const User &user, const std::string &directory)
{
	const pid_t pid = fork();
	if (pid < 0)
		throw std::system_error(errno, std::generic_category(), "fork");
	if (pid == 0) {
		take_user(user, -1);
		_exit(chdir(directory.c_str()) == 0 ? 0 : 1);
	}
	int status = 0;
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
	}
	return status == 0;
}

/* Another user may not enter our home. libpq looks for certificates there, and would refuse every TLS connection. */
Child spawn(const ChildSpec &spec)
{
	const std::vector<char *> arguments = pointers_to(spec.arguments);
	std::vector<std::string> variables = spec.environment.value_or(std::vector<std::string>());
	for (char **entry = environ; !spec.environment && *entry; entry++)
		variables.emplace_back(*entry);
	variables.insert(variables.end(), spec.more_variables.begin(), spec.more_variables.end());
	if (spec.user)
		std::erase_if(variables, [](const std::string &variable) { return variable.starts_with("HOME="); });
	const std::vector<char *> environment = pointers_to(variables);

	Pipe output = new_pipe(), report = new_pipe();
	const pid_t parent = getpid();
	const pid_t pid = fork();
	if (pid < 0)
		throw std::system_error(errno, std::generic_category(), "fork");
	if (pid == 0)
		become(spec, arguments.data(), environment.data(), output.write.get(), report.write.get(), parent);
	report.write = files::Descriptor();
	await_exec(spec, pid, report.read.get());
	return {pid, output.read.release()};
}

Outcome run(const ChildSpec &spec)
{
	const Child child = spawn(spec);
	Outcome outcome{};
	std::array<char, 4096> chunk;
	for (;;) {
		const ssize_t got = read(child.output, chunk.data(), chunk.size());
		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			break;
		outcome.output.append(chunk.data(), static_cast<size_t>(got));
	}
	close(child.output);
	waitpid(child.pid, &outcome.status, 0);
	return outcome;
}

std::string shell_word(const std::string &text)
{
	const auto is_plain = [](unsigned char c) { return std::isalnum(c) || strchr("/._-", c); };
	if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain))
		return text;
	std::string word = "'";
	for (const char c : text)
		word += c == '\'' ? std::string("'\\''") : std::string(1, c);
	return word + "'";
}

std::string describe_status(int status)
{
	if (WIFSIGNALED(status))
		return "signal " + std::to_string(WTERMSIG(status));
	return "exit status " + std::to_string(WEXITSTATUS(status));
}

} /* namespace vecext::process */
