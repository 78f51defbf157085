/*
 * connect.cpp: see connect.h. A walk forward from the entry point, then one
 * backward to it. No lists of incoming edges exist, so the latter reads, again and
 * again, the nodes of which it is not yet known that they lead back: nearly all
 * are met in the first round, since pages are filled outward from the entry point.
 */
#include "hnsw/write/connect.h"

namespace vecext::hnsw {

namespace {

struct Connection {
	EdgeWriter &writer;
	BlockNumber blocks;
	const IdSet &skipped;
	BufferAccessStrategy strategy;
	pages::BufferReuse *reuse;
	uint32 starts[kMaxLevel + 1]; /* the entry point's records by level, or kNoNode */
	IdSet reached;                /* records that a way leads to from `starts` */
	ArenaVector<uint32> queue;    /* reached, their neighbours perhaps not */
	IdSet returns;                /* nodes with a way to starts[0] */
	ArenaVector<uint32> astray;   /* nodes not known to have one */

	const IndexFormat &format() const { return writer.graph().handle().format; }
};

/* Calls f(record, id) for the live records of a page, under its lock. */
template <class F> void visit_live_records(Connection &connection, BlockNumber block, F f)
{
	if (connection.skipped.contains(block))
		return;
	pg::vacuum_delay();
	pages::reuse_buffers(connection.reuse);
	const IndexFormat &format = connection.format();
	Buffer buffer =
		ReadBufferExtended(connection.writer.graph().index(), MAIN_FORKNUM, block, RBM_NORMAL, connection.strategy);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	if (is_node_page(page))
		for (uint32 slot = 0; slot < format.slots_per_page[level_class(page_opaque(page)->kind)]; slot++) {
			const uint32 id = node_id(format, block, slot);
			const ConstNodeRecord record = connection.writer.graph().locate(page, id);
			if (record.bytes != nullptr && record.header().state == NodeState::kLive)
				f(record, id);
		}
	UnlockReleaseBuffer(buffer);
}

/* ---- forward ---- */

void reach(Connection &connection, uint32 id)
{
	if (id == kNoNode || connection.reached.contains(id))
		return;
	connection.reached.add(id);
	connection.queue.push_back(id);
}

void reach_all_from_queue(Connection &connection)
{
	for (uint32 next = 0; next < connection.queue.size(); next++) {
		connection.writer.graph().visit(connection.queue[next], [&](ConstNodeRecord record) {
			for (uint32 j = 0; j < record.header().slots_used; j++)
				reach(connection, record.ids()[j]);
		});
		pages::reuse_buffers(connection.reuse);
		CHECK_FOR_INTERRUPTS();
	}
	connection.queue.clear();
}

void reach_starts(Connection &connection)
{
	for (uint32 &start : connection.starts)
		start = kNoNode;
	uint32 id = read_meta(connection.writer.graph().index()).state.entry_point;
	while (id != kNoNode) {
		uint32 down = kNoNode;
		const bool present = connection.writer.graph().visit(id, [&](ConstNodeRecord record) {
			connection.starts[record.header().level] = id;
			down = record.header().down;
		});
		if (!present)
			break;
		reach(connection, id);
		id = down;
	}
}

/* Makes an edge lead to a live record from one that can be reached from `from`,
 * a record of the same level. */
void adopt(EdgeWriter &writer, uint32 id, uint32 from)
{
	NeighbourSearch &search = writer.search();
	NodeHeader header;
	if (!search.begin_at(id, &header) || header.state != NodeState::kLive)
		return;
	FoundNode *found, *neighbours;
	const uint32 met = search.search_level(from, &found);
	writer.link_somewhere(id, found, met);
	if (search.load_neighbours(id, &neighbours) == 0)
		writer.replace_edges(id, nullptr, 0, found, search.choose_neighbours(found, met, header.level, id));
}

struct LevelRecord {
	uint32 id;
	uint32 level;
};

void adopt_unreached_of(Connection &connection, BlockNumber block)
{
	LevelRecord unreached[BLCKSZ / sizeof(NodeHeader)];
	uint32 count = 0;
	visit_live_records(connection, block, [&](const ConstNodeRecord &record, uint32 id) {
		if (!connection.reached.contains(id))
			unreached[count++] = {id, record.header().level};
	});
	for (uint32 i = 0; i < count; i++) {
		const uint32 start = connection.starts[unreached[i].level];
		if (start == kNoNode || connection.reached.contains(unreached[i].id))
			continue;
		adopt(connection.writer, unreached[i].id, start);
		reach(connection, unreached[i].id);
		reach_all_from_queue(connection);
	}
}

/* ---- backward ---- */

bool leads_back(Connection &connection, const ConstNodeRecord &record)
{
	for (uint32 j = 0; j < record.header().slots_used; j++)
		if (connection.returns.contains(record.ids()[j]))
			return true;
	return false;
}

/* The first round: page by page. */
void look_back_from(Connection &connection, BlockNumber block)
{
	visit_live_records(connection, block, [&](const ConstNodeRecord &record, uint32 id) {
		if (record.header().level > 0 || connection.returns.contains(id))
			return;
		if (leads_back(connection, record))
			connection.returns.add(id);
		else
			connection.astray.push_back(id);
	});
}

/* Goes through those astray until no more of them is known to lead back. */
void look_back_again(Connection &connection)
{
	for (uint32 before = 0; before != connection.astray.size();) {
		before = connection.astray.size();
		uint32 kept = 0;
		for (uint32 i = 0; i < before; i++) {
			const uint32 id = connection.astray[i];
			bool back = connection.returns.contains(id);
			if (!back)
				connection.writer.graph().visit(id,
												[&](ConstNodeRecord record) { back = leads_back(connection, record); });
			if (back)
				connection.returns.add(id);
			else
				connection.astray[kept++] = id;
			pages::reuse_buffers(connection.reuse);
			CHECK_FOR_INTERRUPTS();
		}
		connection.astray.resize(kept);
	}
}

/* Makes an edge lead from a live node to the nearest one with a way back that a search
 * from the entry point's meets, or to that one itself. */
void lead_back(Connection &connection, uint32 id)
{
	NeighbourSearch &search = connection.writer.search();
	NodeHeader header;
	if (!search.begin_at(id, &header) || header.state != NodeState::kLive)
		return;
	FoundNode *found;
	const uint32 met = search.search_level(connection.starts[0], &found);
	const FoundNode *nearest =
		std::find_if(found, found + met, [&](const FoundNode &node) { return connection.returns.contains(node.id); });
	connection.writer.lead_to(nearest != found + met ? nearest->id : connection.starts[0], id);
}

void lead_back_all(Connection &connection)
{
	connection.returns.add(connection.starts[0]);
	for (BlockNumber block = kMetaBlock + 1; block < connection.blocks; block++)
		look_back_from(connection, block);
	look_back_again(connection);
	/* Ever more between two looks at all that are left: there may be many groups of nodes that
	 * lead to each other only, as equal ones do. */
	for (uint32 at_once = 1; !connection.astray.empty(); at_once *= 2) {
		for (uint32 i = 0; i < Min(at_once, connection.astray.size()); i++) {
			lead_back(connection, connection.astray[i]);
			pages::reuse_buffers(connection.reuse);
			connection.returns.add(connection.astray[i]);
		}
		look_back_again(connection);
	}
}

} /* namespace */

void connect_graph(EdgeWriter &writer, BlockNumber blocks, const IdSet &skipped, BufferAccessStrategy strategy,
				   pages::BufferReuse *reuse)
{
	Connection connection = {writer, blocks, skipped, strategy, reuse, {}, {}, {}, {}, {}};
	const Size ids = Size{blocks} << connection.format().slot_bits;
	connection.reached.init(ids);
	connection.returns.init(ids);
	connection.queue.init(pg::context_arena(CurrentMemoryContext), 1024);
	connection.astray.init(pg::context_arena(CurrentMemoryContext), 1024);
	reach_starts(connection);
	reach_all_from_queue(connection);
	for (BlockNumber block = kMetaBlock + 1; block < blocks; block++)
		adopt_unreached_of(connection, block);
	if (connection.starts[0] != kNoNode)
		lead_back_all(connection);
}

} /* namespace vecext::hnsw */
