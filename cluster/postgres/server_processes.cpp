/*
 * server_processes.cpp: see server_processes.h.
 */
#include "postgres/server_processes.h"

#include <fstream>

namespace vecext::postgres {

std::set<pid_t> children_of(pid_t pid)
{
	const std::string number = std::to_string(pid);
	std::ifstream file("/proc/" + number + "/task/" + number + "/children");
	std::set<pid_t> children;
	for (pid_t child; file >> child;)
		children.insert(child);
	return children;
}

/* Unlike an iterator, getline() does not throw when a read fails. */
std::string title_of(pid_t pid)
{
	std::ifstream file("/proc/" + std::to_string(pid) + "/cmdline");
	std::string title;
	std::getline(file, title);
	return title;
}

} /* namespace vecext::postgres */
