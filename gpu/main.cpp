/* main.cpp: the command line of vecext-gpu, and its side of vecext/batch/gpu_protocol.h. */
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <stdexcept>

#include "device_choice.h"
#include "leaf_pipeline.h"

namespace vecext::gpu {

namespace {

constexpr const char *kUsage = "usage: vecext-gpu --list    shows the devices that this user can open\n"
							   "PostgreSQL starts this program for an index build if vecext.gpu is set.\n";

/* Ends the process when the build has gone. A driver's destructors could hang, so they do not run. */
size_t transferred(ssize_t result)
{
	if (result == 0 || (result < 0 && errno != EINTR))
		_exit(0);
	return std::max<ssize_t>(result, 0);
}

void receive_bytes(std::span<std::byte> bytes)
{
	while (!bytes.empty())
		bytes = bytes.subspan(transferred(recv(STDIN_FILENO, bytes.data(), bytes.size(), MSG_WAITALL)));
}

template <class T> std::vector<T> receive(size_t count)
{
	std::vector<T> values(count);
	receive_bytes(std::as_writable_bytes(std::span(values)));
	return values;
}

void reply(Reply::Kind kind, std::span<const std::byte> body = {})
{
	const Reply head = {kind, static_cast<uint32_t>(body.size())};
	for (std::span<const std::byte> bytes : {std::as_bytes(std::span(&head, 1)), body})
		while (!bytes.empty())
			bytes = bytes.subspan(transferred(send(STDIN_FILENO, bytes.data(), bytes.size(), MSG_NOSIGNAL)));
}

void reply_text(Reply::Kind kind, std::string_view text)
{
	reply(kind, std::as_bytes(std::span(text.substr(0, Reply::kMostText))));
}

void require_well_formed(bool is_well_formed)
{
	if (!is_well_formed)
		throw std::runtime_error("it received a malformed call");
}

void serve_load(LeafPipeline &pipeline)
{
	const Load call = receive<Load>(1)[0];
	CellLayout layout = {call.dims, receive<uint32_t>(size_t{call.cells} + 1)};
	require_well_formed(call.dims % 64 == 0 && layout.panels_per_shelf() > 0 &&
						std::ranges::is_sorted(layout.first_panel));
	pipeline.load(std::move(layout), receive_bytes);
	reply(Reply::kReady);
}

void serve_nearest(LeafPipeline &pipeline)
{
	const Nearest call = receive<Nearest>(1)[0];
	const CellLayout &layout = pipeline.layout();
	require_well_formed(call.probes > 0 && call.k > 0 && call.measure <= batch::kGraphMetric &&
						layout.first_panel.back() > 0);
	const auto probes = receive<uint32_t>(size_t{call.count} * call.probes);
	const auto guests = receive<std::byte>(call.count * layout.guest_bytes());
	for (size_t done = 0; done < call.count;) {
		const Pass pass(layout, call, std::span(probes).subspan(done * call.probes));
		reply(Reply::kLists, pipeline.nearest(call, pass, std::span(guests).subspan(done * layout.guest_bytes())));
		done += pass.guests();
	}
}

[[noreturn]] void serve(const std::string &version, const std::string &filter, const std::string &lock_folder)
try {
	closefrom(STDERR_FILENO + 1); /* PostgreSQL 15 passes its files and its client's socket on */
	if (version != kProtocolVersion)
		throw std::runtime_error("it belongs to another version of vecext");
	const FoundDevice device = claim_device(filter, lock_folder);
	LeafPipeline pipeline(device.handle);
	reply_text(Reply::kReady, device.description);
	for (;;) {
		const Call call = receive<Call>(1)[0];
		require_well_formed(call == Call::kLoad || call == Call::kNearest);
		(call == Call::kLoad ? serve_load : serve_nearest)(pipeline);
	}
} catch (const std::exception &error) {
	reply_text(Reply::kFailed, error.what());
	_exit(1);
}

int list_devices()
try {
	for (const FoundDevice &device : find_devices())
		puts(device.summary().c_str());
	return 0;
} catch (const std::exception &error) {
	fprintf(stderr, "vecext-gpu: %s\n", error.what());
	return 1;
}

} /* namespace */

} /* namespace vecext::gpu */

int main(int argc, char **argv)
{
	const std::string_view command = argc > 1 ? argv[1] : "";
	if (command == "--serve" && argc == 5)
		vecext::gpu::serve(argv[2], argv[3], argv[4]);
	if (command == "--list" && argc == 2)
		return vecext::gpu::list_devices();
	fputs(vecext::gpu::kUsage, command == "--help" ? stdout : stderr);
	return command == "--help" ? 0 : 2;
}
