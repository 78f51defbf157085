/* gpu_process.cpp: see gpu_process.h. */
#include "hnsw/gpu_process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

extern "C" char **environ; /* NOLINT(readability-redundant-declaration): only some systems declare it */

namespace vecext::hnsw {

namespace {

constexpr std::chrono::milliseconds kGpuLookPeriod(20);

/* Returns 0 or an errno. The child stays in our process group, so it also ends when the server is stopped. */
int spawn_with_input(const char *const *arguments, int input, pid_t *pid)
{
	posix_spawn_file_actions_t actions;
	int error = posix_spawn_file_actions_init(&actions);
	if (error != 0)
		return error;
	error = posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
	if (error == 0)
		error = posix_spawn(pid, arguments[0], &actions, nullptr, const_cast<char *const *>(arguments), environ);
	posix_spawn_file_actions_destroy(&actions);
	return error;
}

bool has_hung_up(ssize_t transferred)
{
	return transferred == 0 || (transferred < 0 && errno != EINTR && errno != EAGAIN);
}

std::string describe_end(int status)
{
	return WIFSIGNALED(status) ? "it was ended by signal " + std::to_string(WTERMSIG(status))
							   : "it ended with status " + std::to_string(WEXITSTATUS(status));
}

} /* namespace */

/* A call that is left by an exception keeps the other threads away from the rest of its bytes. */
template <class F> bool GpuProcess::in_turn(Waiting waiting, F call)
{
	std::unique_lock turn(turn_, std::defer_lock);
	while (!turn.try_lock_for(kGpuLookPeriod))
		waiting.call(waiting.context);
	waiting_ = waiting;
	is_in_step_ = std::exchange(is_in_step_, false) && !failed_ && call();
	if (!is_in_step_)
		stop();
	return is_in_step_;
}

bool GpuProcess::load(const batch::CellPanels &cells, Waiting waiting)
{
	if (cells.rows < options_.least_rows)
		return false;
	return in_turn(waiting, [&] {
		const gpu::Call call = gpu::Call::kLoad;
		const gpu::Load head = {cells.dims, cells.cells};
		gpu::Reply reply = {};
		dims_ = cells.dims;
		return (pid_ != 0 || start()) && send_bytes(&call, sizeof call) && send_bytes(&head, sizeof head) &&
			   send_bytes(cells.first_panel, sizeof(uint32_t) * (cells.cells + 1)) &&
			   send_bytes(cells.panels, cells.first_panel[cells.cells] * cells.panel_bytes) &&
			   receive_reply(gpu::Reply::kReady, 0, &reply);
	});
}

bool GpuProcess::nearest(const batch::GuestBatch &batch, batch::NearRow *lists, Waiting waiting)
{
	return in_turn(waiting, [&] {
		const gpu::Call call = gpu::Call::kNearest;
		const gpu::Nearest head = {batch.count, batch.probes, batch.k, batch.measure};
		guests_served_ += batch.count;
		return send_bytes(&call, sizeof call) && send_bytes(&head, sizeof head) &&
			   send_bytes(batch.cells, sizeof(uint32_t) * batch.count * batch.probes) && send_guests(batch) &&
			   receive_lists(lists, size_t{batch.count} * batch.k);
	});
}

bool GpuProcess::start()
{
	const char *const arguments[] = {options_.program.c_str(),     "--serve",
									 gpu::kProtocolVersion,        options_.filter.c_str(),
									 options_.lock_folder.c_str(), nullptr};
	int ends[2];
	if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
		return fail("could not create a socket: " + std::generic_category().message(errno));
	socket_ = ends[0];
	fcntl(socket_, F_SETFD, FD_CLOEXEC);
	fcntl(socket_, F_SETFL, O_NONBLOCK);
	pid_t pid = 0;
	const int error = spawn_with_input(arguments, ends[1], &pid);
	close(ends[1]);
	if (error != 0)
		return fail("could not start \"" + options_.program + "\": " + std::generic_category().message(error));
	pid_ = pid;
	gpu::Reply reply = {};
	return receive_reply(gpu::Reply::kReady, gpu::Reply::kMostText, &reply) && receive_text(reply.bytes, &device_);
}

/* A process that hangs in a driver cannot even be killed, so the wait has a limit. */
int GpuProcess::stop() noexcept
{
	constexpr int kMostMilliseconds = 5000;
	int status = 0;
	if (const pid_t pid = std::exchange(pid_, 0); pid != 0) {
		kill(pid, SIGKILL);
		for (int waited = 0; waited < kMostMilliseconds && waitpid(pid, &status, WNOHANG) == 0; waited++)
			poll(nullptr, 0, 1);
	}
	if (socket_ >= 0)
		close(std::exchange(socket_, -1));
	return status;
}

bool GpuProcess::send_guests(const batch::GuestBatch &batch)
{
	constexpr size_t kPieceBytes = size_t{64} << 10;
	std::string piece;
	for (uint32_t i = 0; i < batch.count;) {
		for (piece.clear(); i < batch.count && piece.size() < kPieceBytes; i++) {
			const char *row = reinterpret_cast<const char *>(batch.rows) + batch.guests[i] * batch.row_bytes;
			const auto &own = *reinterpret_cast<const batch::RowTail *>(row + dims_);
			const gpu::GuestTail tail = {own.unit, own.bias[batch.measure], own.excess,
										 batch.only_earlier ? batch.guests[i] : batch::kNoRow};
			piece.append(row, dims_).append(reinterpret_cast<const char *>(&tail), sizeof tail);
		}
		if (!send_bytes(piece.data(), piece.size()))
			return false;
	}
	return true;
}

bool GpuProcess::receive_lists(batch::NearRow *lists, size_t count)
{
	gpu::Reply reply = {};
	for (size_t done = 0, bytes = count * sizeof *lists; done < bytes; done += reply.bytes)
		if (!receive_reply(gpu::Reply::kLists, bytes - done, &reply) ||
			!receive_bytes(reinterpret_cast<char *>(lists) + done, reply.bytes))
			return false;
	return true;
}

bool GpuProcess::receive_reply(gpu::Reply::Kind kind, size_t most_bytes, gpu::Reply *reply)
{
	if (!receive_bytes(reply, sizeof *reply))
		return false;
	if (reply->kind == gpu::Reply::kFailed && reply->bytes > 0 && reply->bytes <= gpu::Reply::kMostText) {
		std::string reason;
		return receive_text(reply->bytes, &reason) && fail(reason);
	}
	const bool is_expected = reply->kind == kind && reply->bytes <= most_bytes && (reply->bytes > 0 || most_bytes == 0);
	return is_expected || fail("it sent a malformed reply");
}

/* Only ASCII is valid in every encoding of a database. */
bool GpuProcess::receive_text(size_t bytes, std::string *text)
{
	text->resize(bytes);
	const bool is_whole = receive_bytes(text->data(), bytes);
	for (char &c : *text)
		c = c >= ' ' && c <= '~' ? c : '?';
	return is_whole;
}

/* Success includes a process that has gone, since the next reply tells why it went. */
bool GpuProcess::send_bytes(const void *from, size_t bytes)
{
	for (size_t done = 0; done < bytes;) {
		if (!wait_for(POLLOUT))
			return false;
		const ssize_t sent = send(socket_, static_cast<const char *>(from) + done, bytes - done, MSG_NOSIGNAL);
		if (const int error = errno; has_hung_up(sent))
			return error == EPIPE || error == ECONNRESET ||
				   fail("could not send to it: " + std::generic_category().message(error));
		done += sent > 0 ? sent : 0;
	}
	return true;
}

bool GpuProcess::receive_bytes(void *to, size_t bytes)
{
	for (size_t done = 0; done < bytes;) {
		if (!wait_for(POLLIN))
			return false;
		const ssize_t received = recv(socket_, static_cast<char *>(to) + done, bytes - done, 0);
		if (has_hung_up(received))
			return fail(describe_end(stop()));
		done += received > 0 ? received : 0;
	}
	return true;
}

bool GpuProcess::wait_for(short event)
{
	const auto deadline = std::chrono::steady_clock::now() + options_.patience;
	while (!failed_) {
		waiting_.call(waiting_.context);
		pollfd wanted = {socket_, event, 0};
		if (poll(&wanted, 1, kGpuLookPeriod.count()) > 0)
			return true;
		if (std::chrono::steady_clock::now() > deadline)
			fail("it was silent for " + std::to_string(options_.patience.count()) + " s");
	}
	return false;
}

bool GpuProcess::fail(const std::string &reason)
{
	if (!failed_.exchange(true))
		failure_ = reason;
	return false;
}

} /* namespace vecext::hnsw */
