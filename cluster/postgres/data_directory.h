/*
 * data_directory.h: the files of the embedded PostgreSQL.
 *
 *     DIRECTORY/data      made by initdb: checksums, C.UTF-8, superuser postgres
 *     DIRECTORY/data.new-PID  initdb's work; renamed when it is complete
 *     DIRECTORY/socket    for its owner and root only; in /tmp when the path is too
 *                         long for a socket or has a comma
 *
 * Under root, a folder above DIRECTORY may be closed to the server's user, as /root is. The server
 * then reaches its files through a descriptor that it inherits, and no mode has to change.
 *
 * data/vecext.conf has our settings, written at each start; ALTER SYSTEM goes before
 * it, and postgresql.conf is the administrator's apart from one include line.
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/process/child.h"
#include "postgres/installation.h"
#include "postgres/wal_files.h"

namespace vecext::postgres {

inline constexpr uint16_t kDefaultPort = 5432;
inline constexpr char kSettingsFile[] = "vecext.conf";

/* The line of postgresql.conf that reads that file, with its newline. */
std::string settings_include();

/* A value in a configuration file or a connection string. */
std::string quote_option(const std::string &value);

/* What initdb fixes. */
struct DataFormat {
	uint64_t wal_segment_mb = 0; /* 0: by the size of the disk */
	bool has_checksums = true;
};

/* Which old segments stay: those for replication slots and wal_keep_size, only the former, or neither. */
enum class KeptWal : uint8_t { kAll, kForSlots, kNone };

struct ServerSettings {
	uint64_t shared_buffers_mb = 0, maintenance_work_mem_mb = 0; /* 0: by memory_bytes */
	uint64_t memory_bytes = 0;                                   /* that we may use in all */
	uint32_t connections = 0;                                    /* for reads, and as many for updates */
	std::map<std::string, std::string> others;                   /* go before all else here */
	uint64_t max_wal_mb = kMostWalMegabytes;
	KeptWal kept_wal = KeptWal::kAll; /* it goes before `others` */
	uint64_t table_bytes = 0;         /* with indexes, at the start */
};

uint64_t shared_buffer_megabytes(const ServerSettings &settings);

class DataDirectory {
public:
	/* Of the PostgreSQL that made the data there: "15"; "" where there are none. */
	static std::string version_in(const std::string &directory);

	/* Makes what is missing, initdb included. Throws std::runtime_error. */
	DataDirectory(const std::string &directory, const Installation &installation,
				  const std::optional<process::User> &user, uint16_t port, const DataFormat &format = {});

	/* Removes the directory of the socket, unless a server still has one in it. */
	~DataDirectory();

	DataDirectory(const DataDirectory &) = delete;
	DataDirectory &operator=(const DataDirectory &) = delete;

	void write_settings(const ServerSettings &settings) const;

	/* Replaces a file by one that belongs to the server's user. */
	void write_owned(const std::string &path, const std::string &text, mode_t mode = 0600) const;

	/* Until the server of an earlier sidecar, which is on its way down, has gone.
	 * Throws std::runtime_error when it stays. */
	void await_former_server() const;

	/* Removes the lock files of a server that is gone. PostgreSQL takes any process or thread with
	 * the id in them for that server, and a container hands out the same ids at each start. */
	void remove_stale_locks() const;

	/* Tells processes of a server whose postmaster is gone to end at once. */
	void end_orphans() const;

	/* How the server's processes must name a path. */
	std::string for_server(const std::string &path) const;

	/* Runs a program of the server, which is given paths by for_server(). */
	process::ChildSpec child(std::vector<std::string> arguments, const std::string &directory) const;

	const std::optional<process::User> &user() const { return user_; }
	const std::string &base() const { return base_; } /* DIRECTORY, absolute */
	const std::string &data() const { return data_; }
	const std::string &socket() const { return socket_; }

private:
	void make(const Installation &installation, const DataFormat &format) const;
	void check_version(const Installation &installation) const;
	void mend_mode() const;
	void make_private(const std::string &directory) const;
	void own(const std::string &path) const;

	std::string base_, data_, socket_, socket_name_;
	std::optional<process::User> user_;
	bool is_behind_closed_folder_ = false;
};

} /* namespace vecext::postgres */
