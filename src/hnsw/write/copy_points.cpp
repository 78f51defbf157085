/*
 * copy_points.cpp: see copy_points.h.
 */
#include "hnsw/write/copy_points.h"

#include "hnsw/copy/use.h"
#include "vecext/packed/writer.h"

namespace vecext::hnsw {

void CopyPoints::init(Relation index, const IndexHandle *handle, Arena arena)
{
	*this = {};
	if (!handle->compact() || !handle->has_space())
		return;
	index_ = index;
	handle_ = handle;
	distance_ = packed::point_distance(handle->space);
	centre_squared_ = kernels().norm_squared_f32(handle->space.centre, handle->space.dims);
	projection_ = arena.allocate<float>(handle->space.padded);
}

bool CopyPoints::open()
{
	if (source_.is_current())
		return true;
	if (handle_ == nullptr || find_entry(index_).state() != CopyState::kReady)
		return false;
	const OpenCopy opened = open_ready_copy(index_, *handle_);
	if (opened.way != GraphWay::kCopy)
		return false;
	source_ = opened.copy->ref;
	return true;
}

packed::Point *CopyPoints::allocate(Arena arena) const
{
	return arena.allocate<packed::Point>(1 + handle_->space.padded / sizeof(packed::Point));
}

Value CopyPoints::round(Arena arena, const Value &value)
{
	packed::Point *point = allocate(arena);
	*point =
		packed::Point::of(packed::round_vector(handle_->space, value, projection_, point->elements()), centre_squared_);
	return {point, 0};
}

bool CopyPoints::read(Arena arena, uint32 node, Value *point, NodeHeader *header) const
{
	packed::Point *copied = allocate(arena);
	const SharedCopy *copy = find_copy(source_);
	const uint32 record = copy != nullptr ? copy->graph.record_of(node) : packed::kNoRecord;
	if (record == packed::kNoRecord || (copy->marks[node] & kNodeReplaced) != 0)
		return false;
	packed::Head &head = copy->graph.head(record);
	const bool is_whole = packed::read_record(head, [&] {
		*copied = packed::Point::of(head, centre_squared_);
		memcpy(copied->elements(), copy->graph.vector(head), copy->graph.shape.dims);
		header->state = head.state;
		header->level = head.level;
		header->row_count = head.row_count;
	});
	*point = {copied, 0};
	return is_whole && header->state != NodeState::kFree && source_.is_current();
}

void CopyPoints::prefetch(std::span<const uint32> nodes) const
{
	const SharedCopy *copy = find_copy(source_);
	if (copy == nullptr)
		return;
	for (const uint32 node : nodes) {
		packed::Head &head = copy->graph.head(copy->graph.record_of(node));
		__builtin_prefetch(&head, 0, packed::kIntoSecondCache);
		for (size_t at = 0; at < copy->graph.shape.dims; at += packed::kCacheLine)
			__builtin_prefetch(copy->graph.vector(head) + at, 0, packed::kIntoSecondCache);
	}
}

/* Like a beam of `count`, it is sure of the nearest few, which become the edges. */
std::span<packed::Measured> CopyPoints::search(Arena arena, const Value &value, uint32 count)
{
	const packed::EndRule rule = {.rank = count / 4, .slack = 0.05F, .least_nodes = count, .most_steps = 2 * count};
	handle_->space.project(value, projection_);
	const SharedCopy *copy = find_copy(source_);
	packed::Query query = {};
	packed::Walk walk;
	if (copy == nullptr || !query.prepare(arena, copy->graph, handle_->space, value, projection_) ||
		!walk.begin(arena, copy->graph, &query))
		return {};
	packed::WalkEnd end = packed::WalkEnd::kPaused;
	while ((end = walk.settle(copy->graph, rule)) == packed::WalkEnd::kPaused)
		CHECK_FOR_INTERRUPTS();
	return end == packed::WalkEnd::kSettled && source_.is_current() ? walk.measured() : std::span<packed::Measured>();
}

} /* namespace vecext::hnsw */
