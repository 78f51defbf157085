/*
 * descriptor.h: owned file descriptors, and short paths for Unix sockets.
 */
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

namespace vecext::rpc {

/* The result of a system call. If it is negative, throws std::system_error "cannot VERB OBJECT". */
template <class Result> Result checked(Result result, const char *verb, const std::string &object)
{
	if (result >= 0)
		return result;
	const int error = errno;
	throw std::system_error(error, std::generic_category(), std::string("cannot ") + verb + " " + object);
}

class Descriptor {
public:
	explicit Descriptor(int number) : number_(number) {}
	~Descriptor() { ::close(number_); }

	Descriptor(const Descriptor &) = delete;
	Descriptor &operator=(const Descriptor &) = delete;

	int get() const { return number_; }

private:
	const int number_;
};

class Directory : public Descriptor {
public:
	explicit Directory(const std::string &path)
		: Descriptor(checked(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC), "open", path))
	{
	}

	/* A socket's address holds only 107 bytes. This path fits wherever the directory lies, and is
	 * valid while the object lives. */
	std::string short_path(const std::string &name) const
	{
		return "/proc/self/fd/" + std::to_string(get()) + "/" + name;
	}
};

} /* namespace vecext::rpc */
