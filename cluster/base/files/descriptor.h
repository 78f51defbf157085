/*
 * descriptor.h: owned file descriptors, and short paths for Unix sockets.
 */
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

namespace vecext::files {

/* The result of a system call. If it is negative, throws std::system_error "cannot VERB OBJECT". */
template <class Result> Result checked(Result result, const char *verb, const std::string &object)
{
	if (result >= 0)
		return result;
	const int error = errno;
	throw std::system_error(error, std::generic_category(), std::string("cannot ") + verb + " " + object);
}

/* Closed with its owner. A negative number stands for none. */
class Descriptor {
public:
	explicit Descriptor(int number = -1) : number_(number) {}
	Descriptor(Descriptor &&other) noexcept : number_(other.release()) {}
	Descriptor &operator=(Descriptor other) noexcept
	{
		std::swap(number_, other.number_);
		return *this;
	}
	~Descriptor()
	{
		if (number_ >= 0)
			::close(number_);
	}

	int get() const { return number_; }
	int release() { return std::exchange(number_, -1); }

private:
	int number_;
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

} /* namespace vecext::files */
