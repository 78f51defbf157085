/*
 * gpu_process.h: a LeafDevice that is the program vecext-gpu (gpu/README.md).
 *
 * It calls nothing of PostgreSQL, because any thread of a build may use it. Threads take turns for whole calls.
 * The first failure ends the process, and all later calls return false.
 */
#pragma once

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <mutex>
#include <string>

#include "vecext/batch/gpu_protocol.h"

namespace vecext::hnsw {

class GpuProcess final : public batch::LeafDevice {
public:
	struct Options {
		std::string program, filter, lock_folder;
		uint32_t least_rows;           /* load() leaves fewer to the CPU */
		std::chrono::seconds patience; /* with a silent process */
	};

	/* The process starts when load() first needs it. */
	explicit GpuProcess(Options options) : options_(std::move(options)) {}
	~GpuProcess() override { stop(); }

	bool load(const batch::CellPanels &cells, Waiting waiting) override;
	bool nearest(const batch::GuestBatch &batch, batch::NearRow *lists, Waiting waiting) override;
	void reject(const char *reason) override { fail(reason); }

	/* No other thread may be at work during the following. */

	/* Kills the process. Returns its status as waitpid() does, or 0 if there is none. */
	int stop() noexcept;
	const std::string &device() const { return device_; }   /* empty: none was opened */
	const std::string &failure() const { return failure_; } /* empty: none */
	uint64_t guests_served() const { return guests_served_; }

private:
	template <class F> bool in_turn(Waiting waiting, F call);
	bool start();
	bool send_guests(const batch::GuestBatch &batch);
	bool receive_lists(batch::NearRow *lists, size_t count);
	bool receive_reply(gpu::Reply::Kind kind, size_t most_bytes, gpu::Reply *reply);
	bool receive_text(size_t bytes, std::string *text);
	bool send_bytes(const void *from, size_t bytes);
	bool receive_bytes(void *to, size_t bytes);
	bool wait_for(short event);
	bool fail(const std::string &reason);

	const Options options_;
	std::atomic<bool> failed_{false};
	std::string failure_; /* written by the thread that sets failed_ */

	std::timed_mutex turn_; /* for the following */
	Waiting waiting_ = {};
	bool is_in_step_ = true; /* no call was left half done */
	pid_t pid_ = 0;
	int socket_ = -1;
	uint32_t dims_ = 0;
	uint64_t guests_served_ = 0;
	std::string device_;
};

} /* namespace vecext::hnsw */
