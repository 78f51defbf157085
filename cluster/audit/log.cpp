/*
 * log.cpp: see log.h.
 */
#include "audit/log.h"

#include <spdlog/spdlog.h>

#include <filesystem>

#include "audit/log_files.h"
#include "base/files/headroom.h"
#include "model/iso_time.h"

namespace vecext::audit {

Log::Log(config::AuditSettings settings, uint64_t peer) : settings_(std::move(settings)), peer_(peer)
{
	try {
		open(model::iso_time(std::chrono::system_clock::now()));
	} catch (const std::system_error &error) {
		if (error.code() != std::errc::no_space_on_device) /* a full node must start, so that it can delete */
			throw std::runtime_error("audit.dir " + settings_.dir + " cannot be written: " + error.code().message());
	}
}

void Log::append(model::JsonWriter entry)
{
	if (peer_ != 0)
		entry.unsigned_integer("peer_id", peer_);
	const std::lock_guard lock(mutex_); /* before the clock is read, so that a file is in the order of time */
	const std::string timestamp = model::iso_time(std::chrono::system_clock::now());
	try {
		write(timestamp, entry.text("timestamp", timestamp).take_object().append("\n"));
		if (lost_ > 0)
			spdlog::warn("the audit log is written again, and lacks {} entries", std::exchange(lost_, 0));
	} catch (const std::system_error &error) {
		if (lost_++ == 0)
			spdlog::error("the audit log loses entries: {}", error.what());
	}
}

files::Descriptor Log::open(const std::string &timestamp)
{
	const std::string path = path_for(settings_, timestamp);
	if (path != path_) {
		path_ = path;
		remove_old_files();
	}
	const auto open_file = [&] {
		return ::open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0640);
	};
	if (const int descriptor = open_file(); descriptor >= 0)
		return files::Descriptor(descriptor);
	std::filesystem::create_directories(settings_.dir);
	return files::Descriptor(files::checked(open_file(), "open", path));
}

void Log::remove_old_files() const
{
	size_t kept = 1;
	for (const LogFile &file : list_files(settings_.dir)) {
		std::error_code error;
		if (file.path != path_ && ++kept > settings_.max_log_files)
			std::filesystem::remove(file.path, error);
		if (error)
			spdlog::warn("cannot remove {}: {}", file.path, error.message());
	}
}

void Log::write(const std::string &timestamp, std::string line)
{
	const files::Descriptor file = open(timestamp);
	const off_t size = files::checked(lseek(file.get(), 0, SEEK_END), "write", path_);
	/* A crash or a full disk may have left half a line. */
	if (char last = 0; size > 0 && pread(file.get(), &last, 1, size - 1) == 1 && last != '\n')
		line.insert(0, 1, '\n');
	constexpr unsigned headrooms = 2; /* so that refused requests alone cannot stop all updates */
	if (!files::leaves_headroom(file.get(), static_cast<uint64_t>(size) + line.size(), headrooms) ||
		files::checked(::write(file.get(), line.data(), line.size()), "write", path_) < std::ssize(line))
		throw std::system_error(ENOSPC, std::generic_category(), "cannot write " + path_);
}

} /* namespace vecext::audit */
