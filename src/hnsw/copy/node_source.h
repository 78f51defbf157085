/*
 * node_source.h: reads the nodes that a copy is made from, or compared with.
 *
 * It keeps a private image of one page, so no buffer is locked while vectors are coded. The caller
 * holds kGraphLock for as long as it uses one. Memory comes from the current context.
 */
#pragma once

#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/page_graph.h"
#include "pages/inspect.h"
#include "pg/storage/buffer_pool.h"

namespace vecext::hnsw {

class NodeSource {
public:
	/* `strategy` may be null. */
	NodeSource(PageGraph &graph, BufferAccessStrategy strategy)
		: graph_(graph), strategy_(strategy), image_(static_cast<char *>(palloc(BLCKSZ)))
	{
		const IndexHandle &handle = graph.handle();
		if (!handle.format.exact_in_heap())
			return;
		const Quantizer *model = hold_quantizer(graph.index(), read_meta(graph.index()), CurrentMemoryContext);
		coder_.init(handle.format, model, CurrentMemoryContext);
		decoded_ = palloc(handle.value_bytes(nullptr));
	}

	PageGraph &graph() { return graph_; }

	/* Its bytes are null if there is no such node. They are valid until the next call. */
	ConstNodeRecord read(uint32 node)
	{
		const BlockNumber block = block_of(graph_.handle().format, node);
		if (block != block_)
			pages::copy_page(graph_.index(), block, strategy_, image_);
		block_ = block;
		return graph_.locate(image_, node);
	}

	/* Of the page that read() read last. */
	XLogRecPtr page_lsn() const { return PageGetLSN(image_); }

	/* Its data is null if the value is missing. Only damage or a standby's replay can cause that. */
	Value value(ConstNodeRecord record)
	{
		const NodeHeader &header = record.header();
		if (decoded_ != nullptr) /* only the table has it, so the code stands in */
			return {decoded_, coder_.decode(record.value(), decoded_)};
		if (!graph_.handle().format.values_apart())
			return {record.value(), header.norm};
		return {read_apart({header.value_block, header.value_item}), header.norm};
	}

	/* Of that value. */
	float rounding_error() const { return graph_.rounding_error(); }

	/* Calls visit(node, record) for the nodes of a block, until it returns false. False then. */
	template <class Visit> bool all_in_block(BlockNumber block, Visit visit)
	{
		const IndexFormat &format = graph_.handle().format;
		for (uint32 slot = 0; slot < Max(format.slots_per_page[0], format.slots_per_page[1]); slot++) {
			const uint32 node = node_id(format, block, slot);
			const ConstNodeRecord record = read(node);
			if (record.bytes != nullptr && !visit(node, record))
				return false;
		}
		return true;
	}

private:
	/* A page that the ring has read stays in it while this process pins it again. Free buffers are better,
	 * because each page is needed for several values. */
	const void *read_apart(const ValueRef &ref)
	{
		if (strategy_ == nullptr || ref.block == InvalidBlockNumber || pg::has_free_buffers())
			return graph_.read_value(ref, nullptr);
		const Buffer buffer = ReadBufferExtended(graph_.index(), MAIN_FORKNUM, ref.block, RBM_NORMAL, strategy_);
		const void *value = graph_.read_value(ref, nullptr);
		ReleaseBuffer(buffer);
		return value;
	}

	PageGraph &graph_;
	BufferAccessStrategy strategy_;
	char *image_;
	NodeCoder coder_;
	void *decoded_ = nullptr;
	BlockNumber block_ = InvalidBlockNumber;
};

} /* namespace vecext::hnsw */
