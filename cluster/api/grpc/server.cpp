/*
 * server.cpp: the one file of the API that knows gRPC's library.
 *
 * Every method of the Router always has one PendingCall posted. A call that arrives
 * fills it, another is posted in its place, and the call is carried out in the thread
 * that learned of it. Two more events end its life: `sent`, once its answer is on the
 * way, and `ended`, which also tells that the caller has gone.
 *
 * The library wakes a thread for each event that others wait for, and passes its
 * polling on from thread to thread. So only one thread at a time waits for calls, and
 * none for how they end: those events have a queue of their own, from which a thread
 * takes what is there when it has answered, without a wake-up; and the one that waits,
 * now and then, however many calls arrive, until all that arrived have ended.
 */
#include "api/grpc/server.h"

#include <google/protobuf/stubs/logging.h>
#include <grpcpp/ext/proto_server_reflection_plugin.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/impl/codegen/proto_utils.h>
#include <grpcpp/impl/service_type.h>
#include <grpcpp/support/async_unary_call.h>
#include <grpcpp/support/method_handler.h>
#include <grpcpp/support/proto_buffer_reader.h>
#include <grpcpp/support/proto_buffer_writer.h>
#include <spdlog/spdlog.h>

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>

#include "api/grpc/reflection.h"
#include "rpc/credentials.h"
#include "rpc/library.h"
#include "turns/update_turns.h"

namespace vecext::api::grpc {

namespace {

using SteadyClock = std::chrono::steady_clock;
using SystemClock = std::chrono::system_clock;

/* Calls that one connection may have at a time; its next ones wait at the client. */
constexpr int kMaxStreams = 1024;

/* Counted for a waiting call beside its message, so that small updates have a bound too. */
constexpr uint64_t kCallBytes = 16 << 10;

/* Of each thread, for the messages of the call it runs. */
constexpr size_t kArenaBytes = 64 << 10;

/* How often ends are looked for, those of callers who went away among them. */
constexpr auto kGlance = std::chrono::milliseconds(20);

/* Of the library's own, for reflection, a thread for each stream. */
constexpr int kReflectionThreads = 32;

constexpr auto kNever = SystemClock::time_point::max();

/* Largest block of a response's bytes. */
constexpr int kBlockBytes = 1 << 20;

/* A service of the API, its methods taking and giving bytes. */
class ByteService : public ::grpc::Service {
public:
	/* "/package.Service/Method", of static storage. */
	int add(const char *name)
	{
		using ::grpc::internal::RpcMethod;
		const int index = methods_++;
		AddMethod(new ::grpc::internal::RpcServiceMethod(name, RpcMethod::NORMAL_RPC, nullptr));
		MarkMethodRaw(index);
		return index;
	}

	void post(int index, ::grpc::ServerContext *context, ::grpc::ByteBuffer *request,
			  ::grpc::ServerAsyncResponseWriter<::grpc::ByteBuffer> *writer, ::grpc::CompletionQueue *ends,
			  ::grpc::ServerCompletionQueue *arrivals, void *tag)
	{
		RequestAsyncUnary(index, context, request, writer, ends, arrivals, tag);
	}

private:
	int methods_ = 0;
};

using Queue = ::grpc::CompletionQueue;

/* Of each call: sent, ended. */
constexpr size_t kEnds = 2;

/* A stream, which the Router does not have; it needs no key. */
class Reflection final : public ::grpc::Service {
	using Request = ::grpc::reflection::v1::ServerReflectionRequest;
	using Response = ::grpc::reflection::v1::ServerReflectionResponse;
	using Stream = ::grpc::ServerReaderWriter<Response, Request>;

public:
	explicit Reflection(std::vector<std::string> services) : services_(std::move(services))
	{
		using ::grpc::internal::RpcMethod;
		const auto handle = [](Reflection *self, ::grpc::ServerContext *, Stream *stream) {
			return self->converse(stream);
		};
		AddMethod(new ::grpc::internal::RpcServiceMethod(
			"/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", RpcMethod::BIDI_STREAMING,
			new ::grpc::internal::BidiStreamingHandler<Reflection, Request, Response>(handle, this)));
	}

private:
	::grpc::Status converse(Stream *stream) const
	{
		for (Request request; stream->Read(&request);) {
			Response response;
			answer_reflection(services_, request, &response);
			if (!stream->Write(response))
				break;
		}
		return ::grpc::Status::OK;
	}

	const std::vector<std::string> services_;
};

struct PendingCall;

struct Tag {
	enum Event : uint8_t { kArrived, kSent, kEnded };

	PendingCall *call;
	Event event;
};

struct PendingCall {
	explicit PendingCall(size_t place) : method(place) { context.AsyncNotifyWhenDone(&ended); }

	const size_t method;
	::grpc::ServerContext context;
	::grpc::ByteBuffer request;
	::grpc::ServerAsyncResponseWriter<::grpc::ByteBuffer> writer{&context};
	uint64_t counted_bytes = 0;    /* its part of the line of updates */
	SteadyClock::time_point since; /* its arrival */
	std::atomic<bool> gone = false;
	std::atomic<size_t> events = kEnds; /* to come */
	Tag arrived{this, Tag::kArrived}, sent{this, Tag::kSent}, ended{this, Tag::kEnded};
};

std::string_view metadata(const ::grpc::ServerContext &context, const char *name)
{
	const auto &all = context.client_metadata();
	const auto found = all.find(name);
	return found == all.end() ? std::string_view() : std::string_view(found->second.data(), found->second.size());
}

/* A call with api-key is judged by it alone, even if it is empty. */
Metadata metadata_of(const ::grpc::ServerContext &context)
{
	const std::string_view affinity = metadata(context, "x-qdrant-route-affinity");
	if (context.client_metadata().contains("api-key"))
		return {metadata(context, "api-key"), {}, affinity};
	return {{}, metadata(context, "authorization"), affinity};
}

SteadyClock::time_point deadline_of(const ::grpc::ServerContext &context)
{
	const SystemClock::time_point deadline = context.deadline();
	constexpr auto far = std::chrono::hours(24 * 365);
	const SystemClock::time_point now = SystemClock::now();
	if (deadline > now + far)
		return SteadyClock::time_point::max();
	return SteadyClock::now() + std::chrono::duration_cast<SteadyClock::duration>(deadline - now);
}

bool serialize(const google::protobuf::Message &message, ::grpc::ByteBuffer *bytes)
{
	const auto size = static_cast<int>(std::min<size_t>(message.ByteSizeLong(), INT32_MAX));
	::grpc::ProtoBufferWriter writer(bytes, kBlockBytes, size);
	return message.SerializeToZeroCopyStream(&writer);
}

/* rpc::Credentials as the ServerBuilder takes them. */
class PortCredentials : public ::grpc::ServerCredentials {
public:
	explicit PortCredentials(const TlsFiles *files) : credentials_(files) {}

	/* Keys and tokens are asked for by the Router. */
	void SetAuthMetadataProcessor(const std::shared_ptr<::grpc::AuthMetadataProcessor> &) override {}

private:
	int AddPortToServer(const std::string &address, grpc_server *server) override
	{
		return credentials_.listen(server, address);
	}

	rpc::Credentials credentials_;
};

/* What is wrong with a message its caller is told. */
void log_message_error(google::protobuf::LogLevel, const char *, int, const std::string &text)
{
	spdlog::debug("protobuf: {}", text);
}

void set_up_library()
{
	static std::once_flag once;
	std::call_once(once, [] {
		rpc::set_up_library();
		google::protobuf::SetLogHandler(log_message_error);
		::grpc::reflection::InitProtoReflectionServerBuilderPlugin();
	});
}

} /* namespace */

class Server::Running {
public:
	Running(const ServerOptions &options, std::shared_ptr<const Router> router)
		: router_(std::move(router)), drain_timeout_(options.drain_timeout), most_(options.threads - 1),
		  updates_(most_), max_waiting_bytes_(options.max_waiting_bytes)
	{
		set_up_library();
		make_services();
		build(options);
		for (size_t method = 0; method < places_.size(); method++)
			post(method);
		for (unsigned i = 0; i < options.threads; i++)
			threads_.emplace_back([this] { serve(); });
	}

	~Running() { stop(); }

	uint16_t port() const { return static_cast<uint16_t>(port_); }

	void stop()
	{
		if (threads_.empty())
			return;
		{
			const std::lock_guard lock(mutex_);
			stopping_ = true;
		}
		threads_.emplace_back([this] { take_ends(); });
		server_->Shutdown(SystemClock::now() + drain_timeout_);
		/* Who has gone is no longer waited for, but the handler of that call may still
		 * run, and its answer needs the queue. */
		{
			std::unique_lock lock(mutex_);
			all_ended_.wait(lock, [this] { return calls_ == 0; });
		}
		arrivals_->Shutdown();
		ends_.Shutdown();
		for (std::thread &thread : threads_)
			thread.join();
		threads_.clear();
	}

private:
	struct Place {
		ByteService *service;
		int index;
	};

	/* "/qdrant.Points/Upsert" belongs to the service "qdrant.Points". */
	void make_services()
	{
		for (const Method &method : router_->methods()) {
			const std::string_view service = method.name.substr(1, method.name.find('/', 1) - 1);
			auto &made = services_[service];
			if (!made)
				made = std::make_unique<ByteService>();
			places_.push_back({made.get(), made->add(method.name.data())});
		}
		std::vector<std::string> names{"grpc.reflection.v1.ServerReflection",
									   "grpc.reflection.v1alpha.ServerReflection"};
		for (const auto &[name, service] : services_)
			names.emplace_back(name);
		reflection_ = std::make_unique<Reflection>(std::move(names));
	}

	void build(const ServerOptions &options)
	{
		::grpc::ServerBuilder builder;
		const std::string address = rpc::address_of(options.host, options.port);
		credentials_ = std::make_shared<PortCredentials>(options.tls);
		builder.AddListeningPort(address, credentials_, &port_);
		builder.SetMaxReceiveMessageSize(static_cast<int>(std::min<uint64_t>(options.max_message_bytes, INT32_MAX)));
		builder.SetMaxSendMessageSize(-1);
		builder.AddChannelArgument(GRPC_ARG_ALLOW_REUSEPORT, 0);
		builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMaxStreams);
		builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
		builder.AddChannelArgument(GRPC_ARG_ENABLE_CHANNELZ, 0);
		for (const auto &[name, service] : services_)
			builder.RegisterService(service.get());
		builder.RegisterService(reflection_.get());
		builder.SetResourceQuota(::grpc::ResourceQuota().SetMaxThreads(kReflectionThreads));
		arrivals_ = builder.AddCompletionQueue();
		server_ = builder.BuildAndStart();
		if (!server_ || port_ == 0) {
			arrivals_->Shutdown();
			throw std::runtime_error("cannot listen on " + address + " for gRPC");
		}
	}

	void post(size_t method)
	{
		const std::lock_guard lock(mutex_);
		if (stopping_)
			return;
		auto *call = new PendingCall(method); /* ended by its last event */
		calls_++;
		places_[method].service->post(places_[method].index, &call->context, &call->request, &call->writer, &ends_,
									  arrivals_.get(), &call->arrived);
	}

	void serve()
	{
		while (PendingCall *call = next_call()) {
			do {
				if (is_update(*call))
					update(call);
				else
					carry_out(call);
			} while ((call = next_waiting()));
		}
	}

	bool is_update(const PendingCall &call) const { return auth::is_change(router_->methods()[call.method].need); }

	/* False when the line is full. An update counts from its arrival until it begins. */
	bool joins_line(PendingCall &call)
	{
		if (waiting_bytes_ >= max_waiting_bytes_)
			return false;
		call.counted_bytes = call.request.Length() + kCallBytes;
		waiting_bytes_ += call.counted_bytes;
		return true;
	}

	void leave_line(const PendingCall &call) { waiting_bytes_ -= call.counted_bytes; }

	/* Or leaves it to a thread whose own update ends. */
	void update(PendingCall *call)
	{
		for (call = updates_.begin(call); call; call = updates_.end())
			carry_out(call);
	}

	/* Of callers who have gone, as those do whose deadline passes. */
	void drop_updates_given_up()
	{
		const Reply late{GrpcCode::kDeadlineExceeded, "the update waited for others for too long", "", nullptr};
		for (PendingCall *call : updates_.take_out([](const PendingCall &waiting) { return waiting.gone.load(); })) {
			leave_line(*call);
			send(*call, late, {});
		}
	}

	void carry_out(PendingCall *call)
	{
		leave_line(*call);
		run(*call);
		take_ends_there(kEnds);
	}

	/* A call to be run by this thread; null at the end. */
	PendingCall *next_call()
	{
		const std::lock_guard turn(polling_);
		void *event;
		bool has_come;
		for (;;) {
			if (const auto now = SteadyClock::now(); now >= next_glance_) {
				take_ends_there(SIZE_MAX);
				drop_updates_given_up();
				next_glance_ = now + kGlance;
			}
			switch (arrivals_->AsyncNext(&event, &has_come, has_unended() ? SystemClock::now() + kGlance : kNever)) {
			case Queue::SHUTDOWN:
				return nullptr;
			case Queue::TIMEOUT:
				break;
			case Queue::GOT_EVENT:
				if (PendingCall *call = arrive(static_cast<Tag *>(event)->call, has_come))
					return call;
			}
		}
	}

	/* A call that never came has no more events. Null for one that waits or is refused. */
	PendingCall *arrive(PendingCall *call, bool has_come)
	{
		if (!has_come) {
			end(call);
			return nullptr;
		}
		call->since = SteadyClock::now();
		post(call->method);
		if (is_update(*call) && !joins_line(*call)) {
			call->request.Clear();
			send(*call, {GrpcCode::kUnavailable, "Too many updates wait for others: try again later", "", nullptr}, {});
			return nullptr;
		}
		return admit(call) ? call : nullptr;
	}

	/* ---- the end of calls ---- */

	void take_ends()
	{
		void *event;
		bool ok;
		while (ends_.Next(&event, &ok))
			pass(static_cast<Tag *>(event));
	}

	/* Finding none costs a look at all connections. */
	void take_ends_there(size_t most)
	{
		void *event;
		bool ok;
		const SystemClock::time_point at_once;
		for (size_t i = 0; i < most && ends_.AsyncNext(&event, &ok, at_once) == Queue::GOT_EVENT; i++)
			pass(static_cast<Tag *>(event));
	}

	void pass(const Tag *tag)
	{
		PendingCall *call = tag->call;
		if (tag->event == Tag::kEnded && call->context.IsCancelled())
			call->gone = true;
		if (--call->events == 0)
			end(call);
	}

	void end(PendingCall *call)
	{
		delete call;
		const std::lock_guard lock(mutex_);
		if (--calls_ == 0)
			all_ended_.notify_all();
	}

	/* False when too many run: then it waits. */
	bool admit(PendingCall *call)
	{
		const std::lock_guard lock(mutex_);
		if (running_calls_ == most_) {
			waiting_.push_back(call);
			return false;
		}
		running_calls_++;
		return true;
	}

	/* Calls that have come, beside those that are posted. */
	bool has_unended()
	{
		const std::lock_guard lock(mutex_);
		return calls_ > places_.size();
	}

	PendingCall *next_waiting()
	{
		const std::lock_guard lock(mutex_);
		if (waiting_.empty()) {
			running_calls_--;
			return nullptr;
		}
		PendingCall *call = waiting_.front();
		waiting_.pop_front();
		return call;
	}

	void run(PendingCall &call) const
	{
		thread_local const std::unique_ptr<char[]> block(new char[kArenaBytes]);
		google::protobuf::ArenaOptions options;
		options.initial_block = block.get();
		options.initial_block_size = kArenaBytes;
		google::protobuf::Arena arena(options);
		Reply reply = answer(call, arena);
		call.request.Clear();
		::grpc::ByteBuffer response;
		if (reply.response && !serialize(*reply.response, &response))
			reply = {GrpcCode::kResourceExhausted, "the response is too large for a message", "", nullptr};
		send(call, reply, response);
	}

	Reply answer(PendingCall &call, google::protobuf::Arena &arena) const
	{
		::grpc::ProtoBufferReader in(&call.request);
		const model::CallerPatience patience{deadline_of(call.context), &call.gone};
		Metadata known = metadata_of(call.context);
		known.trace = {metadata(call.context, "traceparent"), metadata(call.context, "tracestate"),
					   metadata(call.context, "x-request-id"), call.since};
		return router_->handle(call.method, known, patience, in, arena);
	}

	/* The call may be gone when it returns. */
	static void send(PendingCall &call, const Reply &reply, const ::grpc::ByteBuffer &response)
	{
		if (reply.code == GrpcCode::kOk) {
			call.writer.Finish(response, ::grpc::Status::OK, &call.sent);
			return;
		}
		if (!reply.retry_after.empty())
			call.context.AddTrailingMetadata("retry-after", reply.retry_after);
		call.writer.FinishWithError({static_cast<::grpc::StatusCode>(reply.code), reply.text}, &call.sent);
	}

	const std::shared_ptr<const Router> router_;
	const std::chrono::seconds drain_timeout_;
	std::map<std::string_view, std::unique_ptr<ByteService>> services_;
	std::unique_ptr<Reflection> reflection_;
	std::vector<Place> places_; /* of the Router's methods */
	int port_ = 0;
	std::shared_ptr<::grpc::ServerCredentials> credentials_; /* used as long as the server is */
	Queue ends_;
	std::unique_ptr<::grpc::ServerCompletionQueue> arrivals_;
	std::unique_ptr<::grpc::Server> server_;
	std::vector<std::thread> threads_;

	std::mutex polling_;                  /* of the thread that waits for arrivals_ */
	SteadyClock::time_point next_glance_; /* of that thread */

	std::mutex mutex_;
	std::condition_variable all_ended_;
	bool stopping_ = false;
	size_t calls_ = 0; /* posted, and not ended */
	const size_t most_;
	size_t running_calls_ = 0;
	std::deque<PendingCall *> waiting_;
	turns::UpdateTurns<PendingCall> updates_;
	const uint64_t max_waiting_bytes_;
	std::atomic<uint64_t> waiting_bytes_ = 0; /* grows only under polling_ */
};

Server::Server(const ServerOptions &options, std::shared_ptr<const Router> router)
	: running_(std::make_unique<Running>(options, std::move(router)))
{
}

Server::~Server() = default;

uint16_t Server::port() const
{
	return running_->port();
}

void Server::stop()
{
	running_->stop();
}

} /* namespace vecext::api::grpc */
