/*
 * hidden_synchronization.cpp: tells the ThreadSanitizer of clang 16 about orderings that it cannot see.
 * The linker's --wrap sends the programs' calls here.
 */
#include <grpc/grpc.h>
#include <pthread.h>
#include <sanitizer/tsan_interface.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdint>

#define WRAP(name)                                   \
	decltype(name) real_##name asm("__real_" #name); \
	decltype(name) wrapped_##name asm("__wrap_" #name)

WRAP(pthread_mutex_clocklock);
WRAP(epoll_ctl);
WRAP(epoll_wait);
WRAP(grpc_server_request_call);
WRAP(grpc_completion_queue_next);

namespace {

/* The sanitizer needs an address, and the data of an event may be a plain number. */
void *token_of(const epoll_event &event)
{
	static std::array<uint64_t, 4093> tokens;
	return &tokens[event.data.u64 % tokens.size()];
}

} /* namespace */

/* std::timed_mutex calls this, and the sanitizer does not intercept it. */
int wrapped_pthread_mutex_clocklock(pthread_mutex_t *mutex, clockid_t clock, const timespec *until) noexcept
{
	__tsan_mutex_pre_lock(mutex, __tsan_mutex_try_lock);
	const int error = real_pthread_mutex_clocklock(mutex, clock, until);
	__tsan_mutex_post_lock(mutex, __tsan_mutex_try_lock | (error ? __tsan_mutex_try_lock_failed : 0), 0);
	return error;
}

/* Arming a descriptor hands its object to the thread that gets the event. The sanitizer misses EPOLL_CTL_MOD. */
int wrapped_epoll_ctl(int epoll, int operation, int descriptor, epoll_event *event) noexcept
{
	if (operation != EPOLL_CTL_MOD)
		return real_epoll_ctl(epoll, operation, descriptor, event);
	__tsan_release(token_of(*event));
	/* The interceptor would record a use of the descriptor after the release. */
	return static_cast<int>(syscall(SYS_epoll_ctl, epoll, operation, descriptor, event));
}

int wrapped_epoll_wait(int epoll, epoll_event *events, int room, int milliseconds)
{
	const int count = real_epoll_wait(epoll, events, room, milliseconds);
	for (int i = 0; i < count; i++)
		__tsan_acquire(token_of(events[i]));
	return count;
}

/* gRPC is not instrumented. It hands the tag of a call to any thread that waits at the queue. */
grpc_call_error wrapped_grpc_server_request_call(grpc_server *server, grpc_call **call, grpc_call_details *details,
												 grpc_metadata_array *metadata, grpc_completion_queue *of_call,
												 grpc_completion_queue *arrivals, void *tag)
{
	__tsan_release(tag);
	return real_grpc_server_request_call(server, call, details, metadata, of_call, arrivals, tag);
}

grpc_event wrapped_grpc_completion_queue_next(grpc_completion_queue *queue, gpr_timespec deadline, void *reserved)
{
	const grpc_event event = real_grpc_completion_queue_next(queue, deadline, reserved);
	if (event.type == GRPC_OP_COMPLETE)
		__tsan_acquire(event.tag);
	return event;
}
