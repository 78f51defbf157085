/*
 * child.h: starting programs: as another user, dying with us, their output in a pipe.
 *
 * A child gets a session of its own (a Ctrl-C at our terminal is not for it), the
 * default signal handlers and no descriptor of ours.
 */
#pragma once

#include <sys/types.h>

#include <csignal>
#include <optional>
#include <string>
#include <vector>

namespace vecext::process {

/* Whom a child runs as, looked up before the fork. */
struct User {
	std::string name;
	uid_t uid;
	gid_t gid;
	std::vector<gid_t> groups;
};

/* Unset if the system does not know the id. */
std::optional<std::string> user_name(uid_t uid);

/* Whom a server runs as when we are root: `wanted` (a name or "UID:GID"), or for "" postgres, else nobody.
 * Unset when we are not root. Throws std::runtime_error, naming `server`, for an unknown user. */
std::optional<User> unprivileged_user(const std::string &wanted, const std::string &server);

/* Whether the user can reach the directory by its path. Only for root. */
bool can_enter(const User &user, const std::string &directory);

inline constexpr char kPassedDirectory[] = "/proc/self/fd/3";

struct ChildSpec {
	std::vector<std::string> arguments; /* the program first, with its path */
	std::string directory;              /* to start in */
	std::optional<User> user;           /* unset: ours */

	int death_signal = SIGQUIT;
	std::optional<std::vector<std::string>> environment{}; /* "NAME=value"; unset: ours */
	std::vector<std::string> more_variables{};             /* added to that */

	/* The child starts in "/" instead, and it and its children reach `directory` as kPassedDirectory.
	 * That works even if a folder above it is closed to their user. */
	bool passes_directory = false;
};

struct Child {
	pid_t pid = -1;
	int output = -1; /* read end of stdout and stderr; the caller closes it */
};

/* The child gets its death signal when the calling thread ends, so that thread must live as
 * long as the child shall. Throws std::runtime_error naming what went wrong, also
 * when the child cannot take its user, enter the directory or run the program. */
Child spawn(const ChildSpec &spec);

struct Outcome {
	int status; /* as of waitpid(2) */
	std::string output;
};

/* Runs to the end. */
Outcome run(const ChildSpec &spec);

/* For a command that a message asks the reader to run. It has quotes only if it needs them. */
std::string shell_word(const std::string &text);

/* "exit status 1", "signal 9". */
std::string describe_status(int status);

} /* namespace vecext::process */
