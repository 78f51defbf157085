/*
 * build.cpp: ambuild and ambuildempty.
 *
 * The table is read into memory and the graph built there by threads of the core
 * (include/vecext/hnsw/build.h), which know nothing of PostgreSQL; this process
 * meanwhile reports progress and looks for interrupts. Then the records are
 * copied to pages in the order of the graph, ids translated, and these are logged
 * and written (bulk_pages.h). A graph larger than maintenance_work_mem goes on in
 * temporary files, which the builder maps into memory, or on its own pages (insert_loaded.h).
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/tableam.h"
#include "access/xloginsert.h"
#include "catalog/index.h"
#include "commands/progress.h"
#include "commands/tablespace.h"
#include "pgstat.h"
#include "storage/fd.h"
#include "utils/guc.h"
#include "utils/memutils.h"
}

#include <atomic>
#include <cmath>
#include <memory>
#include <unistd.h>
#include <utility>

#include "pages/bulk_pages.h"
#include "pages/opclass_guard.h"
#include "pg/storage/toast.h"
#include "hnsw/copy/directory.h"
#include "hnsw/gpu_helper.h"
#include "hnsw/pages/bulk_values.h"
#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/value_pages.h"
#include "hnsw/recall/schedule.h"
#include "hnsw/write/graph_review.h"
#include "hnsw/write/insert_loaded.h"
#include "pg/core_threads.h"
#include "pg/error.h"
#include "pg/injection.h"

#include "vecext/hnsw/build.h"
#include "vecext/threads.h"
#include "vecext/quantizer_stored.h"

namespace vecext::hnsw {

namespace {

struct Build {
	Relation heap, index;
	IndexFormat format;
	NodeCodeState codes;
	const Quantizer *model; /* compact indexes, once it is trained */
	NodeLayout layouts[2];
	MemoryContext context;
	MemoryContext row_context;
	pg::ToastValues *toast; /* while the table is read */
	GraphBuilder *builder;
	batch::LeafDevice *gpu;
	GraphBuilder *loaded; /* all rows, if `builder` has only every `step`-th node of them; else null */
	uint32 step;
	std::atomic<uint64_t> linked; /* rows */
	ErrorData *error;             /* that an interrupt raised while the builder was at work */
	List *files;                  /* that the builder has parts of the graph in */
	int descriptors;              /* of these, for the builder */
	BlockNumber heap_block;       /* of the last row that was read */
	BlockNumber heap_blocks;      /* that rows were read from */
	double rows;                  /* indexed */
	uint32 unindexed;             /* kUnindexed bits of rows left out */
	BlockNumber unlogged_end;     /* blocks below are logged at the end; 0: all */
	/* Where levels begin on pages. */
	BlockNumber first_node_block, first_upper_block;
	uint32 *new_ids;                    /* of level 0, by id in memory */
	uint32 level_starts[kMaxLevel + 2]; /* upper records before a level's */
};

/* ---- progress ---- */

/* Begins a phase that counts up to `total` of what `total_param` says. */
void begin_build_phase(int64 phase, int total_param, double total)
{
	const int done_param =
		total_param == PROGRESS_CREATEIDX_TUPLES_TOTAL ? PROGRESS_CREATEIDX_TUPLES_DONE : PROGRESS_SCAN_BLOCKS_DONE;
	const int params[] = {PROGRESS_CREATEIDX_SUBPHASE, total_param, done_param};
	const int64 values[] = {phase, static_cast<int64>(total), 0};
	pgstat_progress_update_multi_param(3, params, values);
}

void report_tuples(double done)
{
	pgstat_progress_update_param(PROGRESS_CREATEIDX_TUPLES_DONE, static_cast<int64>(done));
}

void report_blocks(BlockNumber done)
{
	pgstat_progress_update_param(PROGRESS_SCAN_BLOCKS_DONE, done);
}

/* ---- the metapage ---- */

void fill_meta(Page page, const IndexFormat &format, const NodeCodeState &codes)
{
	init_page(page, PageKind::kMeta);
	page_opaque(page)->next = kReviewed;
	MetaPage *meta = meta_page(page);
	memset(static_cast<void *>(meta), 0, sizeof *meta);
	meta->format = format;
	meta->codes = codes;
	meta->state.entry_point = kNoNode;
	meta->state.free_nodes[0] = meta->state.free_nodes[1] = InvalidBlockNumber;
	meta->state.pending_head = meta->state.pending_tail = InvalidBlockNumber;
	meta->state.centre.block = InvalidBlockNumber;
	reinterpret_cast<PageHeader>(page)->pd_lower =
		reinterpret_cast<char *>(meta) + sizeof *meta - reinterpret_cast<char *>(page);
}

IndexFormat format_for(Relation index, NodeCodeState *codes)
{
	const OpclassTraits &traits = opclass_traits(index);
	const FormatChoice choice = pg::value_or_raise(choose_format(
		{options_of(index).format, traits.metric, traits.element, index_dims(index), kPageRoom, sizeof(PendingEntry)}));
	*codes = {};
	codes->model.block = InvalidBlockNumber;
	if (choice.format.compact)
		store_options(choice.node_codes, *codes);
	return choice.format;
}

void create_meta(Relation index, const IndexFormat &format, const NodeCodeState &codes, ForkNumber fork)
{
	Buffer buffer = pg::extend_index(index, fork);
	Assert(BufferGetBlockNumber(buffer) == kMetaBlock);
	fill_meta(BufferGetPage(buffer), format, codes);
	MarkBufferDirty(buffer);
	UnlockReleaseBuffer(buffer);
}

/* ---- building in memory ---- */

void delete_builders(void *context)
{
	auto *build = static_cast<Build *>(context);
	delete build->builder;
	delete build->loaded;
	for (; build->descriptors > 0; build->descriptors--)
		ReleaseExternalFD();
}

/* Called about every 20 ms while threads build, so it must not raise errors. */
bool look_for_interrupts(void *context)
{
	auto *build = static_cast<Build *>(context);
	report_tuples(static_cast<double>(build->linked.load(std::memory_order_relaxed)));
	return InterruptPending;
}

/* Most interrupts do not end the query. The error of one that does must wait until the
 * builder has returned. */
bool process_interrupts(void *context)
{
	auto *build = static_cast<Build *>(context);
	build->error = pg::catch_error([] { CHECK_FOR_INTERRUPTS(); });
	return build->error != nullptr;
}

Interrupts interrupts_of(Build *build)
{
	return {look_for_interrupts, process_interrupts, build};
}

/* Raises what the builder reports. Systems that do not overcommit memory may give less than
 * maintenance_work_mem. */
void raise_if_failed(const Build *build, const Status &status)
{
	if (build->error != nullptr)
		ReThrowError(build->error);
	if (status.kind() == ErrorKind::kOutOfMemory)
		pg::raise(Status(status).hint("Lower maintenance_work_mem: what is beyond it goes to temporary files."));
	if (status.kind() == ErrorKind::kDiskFull)
		pg::raise(
			Status(status).hint("Set temp_tablespaces to where there is more room, or raise maintenance_work_mem."));
	pg::raise_if_error(status);
}

/* Their memory is malloc's, so an error that leaves the build must free it too. */
void free_builders_with_context(Build *build)
{
	auto *callback =
		static_cast<MemoryContextCallback *>(MemoryContextAllocZero(build->context, sizeof(MemoryContextCallback)));
	callback->func = delete_builders;
	callback->arg = build;
	MemoryContextRegisterResetCallback(build->context, callback);
}

void start_builder(Build *build)
{
	BuildOptions options = {};
	options.metric = static_cast<Metric>(build->format.metric);
	options.element = static_cast<ElementType>(build->format.element);
	options.dims = build->format.dims;
	options.m = build->format.m;
	options.ef_construction = build->format.ef_construction;
	const bool compact = build->format.compact != 0;
	options.code_bits = compact ? build->format.pending_bits : build->format.code_bits;
	options.value_bytes = compact ? 0 : build->format.value_bytes;
	options.edge_codes = !compact;
	options.seed = build->format.rotation_seed;
	options.threads = pg::maintenance_threads();
	options.device = build->gpu = open_gpu_helper(build->context);
	options.memory_limit = static_cast<size_t>(maintenance_work_mem) * 1024;
	if (build->loaded != nullptr)
		options.memory_limit -= Min(build->loaded->memory_used(), options.memory_limit * 7 / 8);
	build->builder = new (std::nothrow) GraphBuilder();
	if (build->builder == nullptr)
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	raise_if_failed(build, build->builder->init(options));
}

void link_loaded(Build *build)
{
	begin_build_phase(kPhaseGraph, PROGRESS_CREATEIDX_TUPLES_TOTAL, build->rows);
	build->builder->limit_threads(pg::threads_for_rows(build->builder->node_count(), build->format.dims));
	raise_if_failed(build, build->builder->link_pending(interrupts_of(build), &build->linked));
	finish_gpu_helper(build->gpu);
	report_tuples(static_cast<double>(build->linked));
}

/* ---- writing pages ---- */

uint32 paged_id(const IndexFormat &format, BlockNumber first_block, int level_class, uint32 position)
{
	const uint32 per_page = format.slots_per_page[level_class];
	return node_id(format, first_block + position / per_page, position % per_page);
}

uint32 upper_id(const Build *build, int level, uint32 id)
{
	return paged_id(build->format, build->first_upper_block, 1, build->level_starts[level] + id);
}

/* The id on pages of a record in memory. */
uint32 translated(const Build *build, int level, uint32 id)
{
	if (id == kNoNode)
		return kNoNode;
	return level == 0 ? build->new_ids[id] : upper_id(build, level, id);
}

/* Copies header and edges, and makes the code. */
void copy_to_compact(const NodeRecord &from, const Value &value, const NodeRecord &to, NodeCoder &coder)
{
	to.header() = from.header();
	memcpy(to.ids(), from.ids(), sizeof(uint32) * to.layout->slots);
	coder.encode(value.data, to.value());
}

void copy_record(const Build *build, int level, uint32 id, uint8 *to, NodeCoder &coder)
{
	const NodeRecord from = build->builder->record(level, id);
	const NodeLayout &layout = build->layouts[level > 0];
	const NodeRecord record = {to, &layout};
	if (layout.node_codes)
		copy_to_compact(from, build->builder->value(build->builder->ground_id(level, id)), record, coder);
	else
		memcpy(to, from.bytes, layout.record_bytes);
	NodeHeader &header = record.header();
	if (!build->format.values_apart())
		header.value_block = header.value_item = 0;
	header.up = translated(build, level + 1, header.up);
	header.down = level > 0 ? translated(build, level - 1, header.down) : kNoNode;
	for (uint32 slot = 0; slot < header.slots_used; slot++)
		record.ids()[slot] = translated(build, level, record.ids()[slot]);
}

/* Values that are stored apart, in page order; refs go into the records in
 * memory, of all levels. */
void write_values(Build *build, const uint32 *order, uint32 count, pages::BulkPages *pages)
{
	begin_build_phase(kPhaseValues, PROGRESS_CREATEIDX_TUPLES_TOTAL, build->rows);
	BulkValues values(build->index, pages);
	double done = 0;
	for (uint32 k = 0; k < count; k++) {
		if (count - k > kRecordsAhead)
			build->builder->read_ahead(order[k + kRecordsAhead]);
		NodeRecord record = build->builder->record(0, order[k]);
		done += record.header().row_count;
		const Value value = build->builder->value(order[k]);
		const uint32 bytes =
			value_size(static_cast<ElementType>(build->format.element), build->format.dims, value.data);
		MemoryContextReset(build->row_context);
		MemoryContext caller = MemoryContextSwitchTo(build->row_context);
		const std::span<const uint8> stored = stored_form(build->format, {value, bytes});
		MemoryContextSwitchTo(caller);
		const ValueRef ref = values.add(record.header().rows[0], stored.data(), stored.size());
		for (int level = 0;; level++) {
			record.header().value_block = ref.block;
			record.header().value_item = ref.item;
			if (record.header().up == kNoNode)
				break;
			record = build->builder->record(level + 1, record.header().up);
		}
		report_tuples(done);
		CHECK_FOR_INTERRUPTS();
	}
	values.finish();
}

void number_upper_levels(Build *build)
{
	uint32 total = 0;
	for (int level = 1; level <= kMaxLevel; level++) {
		build->level_starts[level] = total;
		if (level <= build->builder->top_level())
			total += build->builder->upper_count(level);
	}
	build->level_starts[kMaxLevel + 1] = total;
}

/* ---- codes ---- */

/* Trains the model of nodes' codes on a regular sample. */
void train_model(Build *build, const uint32 *order, uint32 count)
{
	const IndexFormat &format = build->format;
	const uint32 dims = format.dims;
	const uint32 sample = Min(count, quantizer_training_rows(quantizer_options(format, build->codes)));
	auto *rows = static_cast<float *>(MemoryContextAllocHuge(build->context, sizeof(float) * dims * (sample + 1)));
	for (uint32 i = 0; i < sample; i++) {
		float *row = rows + Size{i} * dims;
		const float *value = widened(format, build->builder->value(order[uint64{i} * count / sample]).data, row);
		if (value != row)
			memcpy(row, value, sizeof(float) * dims);
		CHECK_FOR_INTERRUPTS();
	}
	build->codes.model = write_model(build->index, true, format, build->codes, rows, sample, pg::maintenance_threads(),
									 &build->codes.model_bytes);
	pfree(rows);
}

/* Fixes what codes are relative to, and makes it known to readers of the index. */
void fix_codes(Build *build, const uint32 *order, uint32 count)
{
	const IndexFormat &format = build->format;
	const ValueRef centre = write_centre(build->index, true, build->builder->centre(), format.dims);
	if (format.compact)
		train_model(build, order, count);
	publish_codes(build->index, true, centre, build->codes);
	if (format.compact)
		build->model = hold_quantizer(build->index, read_meta(build->index), build->context);
}

uint32 pages_for(const IndexFormat &format, int level_class, uint32 records)
{
	const uint32 per_page = format.slots_per_page[level_class];
	return (records + per_page - 1) / per_page;
}

/* ---- node and upper pages ---- */

/* Records that fill pages one after the other: all of level 0, in page order, or
 * all of the levels above. */
struct RecordRun {
	const Build *build;
	int level_class;
	uint32 records;
	BlockNumber first_block;
	const uint32 *order; /* of level 0 */

	uint32 pages() const { return pages_for(build->format, level_class, records); }
	/* The last page, if it has free slots: the free list begins with it. */
	BlockNumber free_page() const
	{
		const bool full = records % build->format.slots_per_page[level_class] == 0;
		return full ? InvalidBlockNumber : first_block + pages() - 1;
	}
};

/* The record at a position of a run. */
void copy_nth(const RecordRun &run, uint32 position, uint8 *to, NodeCoder &coder)
{
	const Build *build = run.build;
	if (run.level_class == 0) {
		if (run.records - position > kRecordsAhead)
			build->builder->read_ahead(run.order[position + kRecordsAhead]);
		copy_record(build, 0, run.order[position], to, coder);
		return;
	}
	int level = 1;
	while (position >= build->level_starts[level + 1])
		level++;
	copy_record(build, level, position - build->level_starts[level], to, coder);
}

void fill_page(const RecordRun &run, uint32 number, Page page, NodeCoder &coder)
{
	const IndexFormat &format = run.build->format;
	const uint32 per_page = format.slots_per_page[run.level_class], first = number * per_page;
	const uint32 used = Min(per_page, run.records - first);
	init_page(page, run.level_class ? PageKind::kUpper : PageKind::kNode);
	for (uint32 slot = 0; slot < used; slot++)
		copy_nth(run, first + slot, reinterpret_cast<uint8 *>(page) + record_offset(format, run.level_class, slot),
				 coder);
	cover_slots(page, format, run.level_class, used);
	page_opaque(page)->slots_used = used;
	page_opaque(page)->in_free_list = used < per_page;
}

/* What threads share that fill pages of one half, while the first of them writes the
 * other. */
struct WriteTeam {
	const RecordRun *run;
	pages::BulkPages *pages;
	NodeCoder *coders; /* one each */
	int half;          /* to be filled */
	uint32 first, count;
	std::atomic<uint32> next;
	uint32 filled; /* pages of the other half */
	ErrorData *error;
};

/* The calling thread, member 0, writes; then it helps the others. */
void write_and_fill(void *context, int member) noexcept
{
	auto *team = static_cast<WriteTeam *>(context);
	if (member == 0 && team->filled > 0)
		team->error = pg::catch_error([team] { team->pages->append(1 - team->half, team->filled); });
	for (uint32 i; (i = team->next.fetch_add(1, std::memory_order_relaxed)) < team->count;)
		fill_page(*team->run, team->first + i, team->pages->page(team->half, i), team->coders[member]);
}

void write_run(const RecordRun &run, pages::BulkPages *pages)
{
	const Build *build = run.build;
	const int threads = pg::threads_for_rows(build->builder->node_count(), build->format.dims);
	WriteTeam team = {
		.run = &run,
		.pages = pages,
		.coders = nullptr,
		.half = 0,
		.first = 0,
		.count = 0,
		.next = 0,
		.filled = 0,
		.error = nullptr,
	};
	team.coders = static_cast<NodeCoder *>(palloc0(sizeof(NodeCoder) * threads));
	for (int i = 0; i < threads; i++)
		(new (&team.coders[i]) NodeCoder)->init(build->format, build->model, build->context);
	for (const uint32 end = run.pages(); team.first < end || team.filled > 0; team.half = 1 - team.half) {
		team.count = Min(end - team.first, pages::BulkPages::kPagesAtOnce);
		team.next = 0;
		run_on_threads(threads, write_and_fill, &team);
		if (team.error != nullptr)
			ReThrowError(team.error);
		report_blocks(run.first_block - build->first_node_block + team.first);
		team.first += team.count;
		team.filled = team.count;
		CHECK_FOR_INTERRUPTS();
	}
}

void write_graph(Build *build)
{
	const IndexFormat &format = build->format;
	GraphBuilder &builder = *build->builder;
	if (builder.top_level() < 0)
		return;
	const uint32 count = builder.node_count();
	auto *order = static_cast<uint32 *>(MemoryContextAllocHuge(build->context, sizeof(uint32) * count));
	raise_if_failed(build, builder.page_order(interrupts_of(build), order));
	fix_codes(build, order, count);

	pages::BulkPages pages;
	build->unlogged_end = RelationGetNumberOfBlocks(build->index);
	pages.init(build->index, RelationNeedsWAL(build->index));
	if (format.values_apart())
		write_values(build, order, count, &pages);

	build->new_ids = static_cast<uint32 *>(MemoryContextAllocHuge(build->context, sizeof(uint32) * count));
	build->first_node_block = pages.next();
	build->first_upper_block = build->first_node_block + pages_for(format, 0, count);
	for (uint32 k = 0; k < count; k++)
		build->new_ids[order[k]] = paged_id(format, build->first_node_block, 0, k);
	number_upper_levels(build);
	const uint32 upper_pages = pages_for(format, 1, build->level_starts[kMaxLevel + 1]);
	check_ids_reach(build->index, format, build->first_upper_block + upper_pages - 1);
	begin_build_phase(kPhaseWrite, PROGRESS_SCAN_BLOCKS_TOTAL, pages_for(format, 0, count) + upper_pages);

	const RecordRun nodes = {build, 0, count, build->first_node_block, order};
	const RecordRun uppers = {build, 1, build->level_starts[kMaxLevel + 1], build->first_upper_block, nullptr};
	write_run(nodes, &pages);
	write_run(uppers, &pages);
	pages.finish();

	change_meta(build->index, true, [&](MetaPage &meta) {
		IndexState &state = meta.state;
		state.entry_level = builder.top_level();
		state.entry_point = translated(build, builder.top_level(), builder.entry_point());
		state.free_nodes[0] = nodes.free_page();
		state.free_nodes[1] = uppers.free_page();
		state.node_count = count;
	});
	pfree(order);
	pfree(build->new_ids);
}

/* What would hold all rows, in MB, if there are as many in each block of the table. */
double memory_for_all(const Build *build)
{
	constexpr double kMargin = 1.1, kMegabyte = 1024 * 1024;
	const double read = Max(build->heap_blocks, 2) - 1; /* as a whole */
	const GraphBuilder &all = build->loaded != nullptr ? *build->loaded : *build->builder;
	const auto held = static_cast<double>(all.memory_used() + all.bytes_in_files());
	return std::ceil(held / kMegabyte * Max(RelationGetNumberOfBlocks(build->heap) / read, 1.0) * kMargin);
}

void say_that_memory_is_short(const Build *build)
{
	ereport(NOTICE, (errmsg("hnsw graph no longer fits into maintenance_work_mem after %.0f tuples", build->rows),
					 errdetail("Building goes on in temporary files, which takes more time."),
					 errhint("To build all of it in memory, set maintenance_work_mem to about %.0f MB. "
							 "For a table that is much larger than memory, consider USING inverted.",
							 memory_for_all(build))));
}

/* A descriptor for the builder of a file that is listed, counted and removed as PostgreSQL's
 * own temporary files are. */
int open_file(Build *build)
{
	PrepareTempTablespaces();
	const File file = OpenTemporaryFile(false);
	MemoryContext old = MemoryContextSwitchTo(build->context);
	build->files = lappend_int(build->files, file);
	MemoryContextSwitchTo(old);
	ReserveExternalFD();
	build->descriptors++;
	const int descriptor = dup(FileGetRawDesc(file));
	if (descriptor < 0)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not open a temporary file again: %m")));
	return descriptor;
}

void check_file_limit(const Build *build, size_t more)
{
	if (build->loaded != nullptr)
		more += build->loaded->bytes_in_files();
	if (temp_file_limit >= 0 && (build->builder->bytes_in_files() + more) / 1024 > static_cast<size_t>(temp_file_limit))
		ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
						errmsg("temporary file size exceeds temp_file_limit (%dkB)", temp_file_limit),
						errdetail("The graph of hnsw index \"%s\" is larger than maintenance_work_mem.",
								  RelationGetRelationName(build->index)),
						errhint("To build all of it in memory, set maintenance_work_mem to about %.0f MB.",
								memory_for_all(build))));
}

void move_to_file(Build *build)
{
	check_file_limit(build, build->builder->bytes_to_move());
	if (build->files == NIL)
		say_that_memory_is_short(build);
	const int file = open_file(build);
	raise_if_failed(build, build->builder->move_to_file(file, interrupts_of(build)));
}

void add_row(Build *build, const RowId &row, const Value &value)
{
	for (;;) {
		bool fits;
		raise_if_failed(build, build->builder->add(row, value, &fits));
		if (fits)
			break;
		move_to_file(build);
	}
	if (build->files != NIL)
		check_file_limit(build, 0);
}

/* The sample is spread over the table, because the codes are trained on it. */
void go_on_with_sample(Build *build)
{
	const uint32 count = build->builder->node_count();
	const uint32 wanted = quantizer_training_rows(quantizer_options(build->format, build->codes));
	ereport(NOTICE, (errmsg("hnsw build goes on in shared buffers, with one thread"),
					 errdetail("The kernel cannot cache its temporary files. Rows are linked by their codes.")));
	build->step = Max(count / Max(wanted, 1U), 2U);
	build->loaded = std::exchange(build->builder, nullptr);
	start_builder(build);
	for (uint64 id = 0; id < count; id += build->step) {
		CHECK_FOR_INTERRUPTS();
		const NodeHeader &header = build->loaded->record(0, id).header();
		for (uint32 i = 0; i < header.row_count; i++)
			add_row(build, header.rows[i], build->loaded->value(id));
	}
}

void close_files(Build *build)
{
	ListCell *cell;
	foreach (cell, build->files)
		FileClose(lfirst_int(cell));
}

void build_callback(Relation, ItemPointer tid, Datum *values, bool *isnull, bool, void *state)
{
	auto *build = static_cast<Build *>(state);
	const BlockNumber block = ItemPointerGetBlockNumber(tid);
	if (build->heap_blocks == 0 || block != build->heap_block)
		build->heap_blocks++;
	build->heap_block = block;
	if (isnull[0]) {
		build->unindexed |= kUnindexedNull;
		return;
	}
	MemoryContext old = MemoryContextSwitchTo(build->row_context);
	const IndexedValue value = value_from_datum(build->format, pg::detoasted(build->toast, values[0]));
	const uint32 unindexed = unindexed_kind(build->format, value);
	if (unindexed == 0) {
		add_row(build, row_of(*tid), value_in_index(build->format, value).value);
		build->rows++;
	} else {
		build->unindexed |= unindexed;
	}
	MemoryContextSwitchTo(old);
	MemoryContextReset(build->row_context);
}

/* Reads the table; PostgreSQL counts its blocks. */
double load_table(Build *build, Relation heap, IndexInfo *index_info)
{
	pgstat_progress_update_param(PROGRESS_CREATEIDX_SUBPHASE, kPhaseLoad);
	build->toast = pg::open_toast_values(pg::ToastUse::kOnePass);
	const double rows =
		table_index_build_scan(heap, build->index, index_info, true, true, build_callback, build, nullptr);
	pg::close_toast_values(build->toast);
	return rows;
}

/* Logs what lies before values and graph, which were logged as they were written. */
void log_pages(const Build *build)
{
	constexpr BlockNumber kBlocksAtOnce = 1024;
	Relation index = build->index;
	const BlockNumber blocks = build->unlogged_end != 0 ? build->unlogged_end : RelationGetNumberOfBlocks(index);
	begin_build_phase(kPhaseLog, PROGRESS_SCAN_BLOCKS_TOTAL, blocks);
	for (BlockNumber begin = 0; begin < blocks; begin += kBlocksAtOnce) {
		const BlockNumber end = Min(begin + kBlocksAtOnce, blocks);
		log_newpage_range(index, MAIN_FORKNUM, begin, end, true);
		report_blocks(end);
	}
}

} /* namespace */

IndexBuildResult *hnsw_build(Relation heap, Relation index, IndexInfo *index_info)
{
	if (RelationGetNumberOfBlocks(index) != 0)
		elog(ERROR, "index \"%s\" already contains data", RelationGetRelationName(index));
	pages::require_sound_opclass(index, kMethod.name);
	pages::place_at_commit(pages::placement_of(index));
	if (is_ivfflat(index))
		ereport(NOTICE, (errmsg("index \"%s\" is built as hnsw", RelationGetRelationName(index)),
						 errdetail("vecext serves \"ivfflat\" by its hnsw access method, which has no lists."),
						 errhint("For a table that is much larger than memory, consider USING inverted.")));
	forget_models(index);
	drop_copy(find_entry(index)); /* TRUNCATE may use a file again */
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw build", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	auto *build = new (palloc0(sizeof(Build))) Build{};
	build->heap = heap;
	build->index = index;
	build->format = format_for(index, &build->codes);
	layouts_of(build->format, build->layouts);
	build->context = context;
	build->row_context = AllocSetContextCreate(context, "hnsw build row", ALLOCSET_DEFAULT_SIZES);
	free_builders_with_context(build);
	start_builder(build);
	create_meta(index, build->format, build->codes, MAIN_FORKNUM);

	const double heap_rows = load_table(build, heap, index_info);
	PAUSE_POINT("table read");
	if (links_on_pages(index, build->format, *build->builder))
		go_on_with_sample(build);
	link_loaded(build);
	write_graph(build);
	change_meta(index, true, [&](MetaPage &meta) { meta.state.unindexed = build->unindexed; });
	if (RelationNeedsWAL(index))
		log_pages(build);
	if (build->loaded != nullptr) {
		delete std::exchange(build->builder, nullptr);
		begin_build_phase(kPhaseGraph, PROGRESS_CREATEIDX_TUPLES_TOTAL, build->rows);
		insert_loaded(index, *build->loaded, build->step, build->linked);
	}
	close_files(build);
	measure_after_build(index);
	const double index_rows = build->rows;
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	auto *result = static_cast<IndexBuildResult *>(palloc(sizeof(IndexBuildResult)));
	result->heap_tuples = heap_rows;
	result->index_tuples = index_rows;
	return result;
}

/* The init fork of an unlogged index: what it is after a crash, an empty index. */
void hnsw_build_empty(Relation index)
{
	NodeCodeState codes;
	const IndexFormat format = format_for(index, &codes);
	Buffer buffer = pg::extend_index(index, INIT_FORKNUM);
	START_CRIT_SECTION();
	fill_meta(BufferGetPage(buffer), format, codes);
	MarkBufferDirty(buffer);
	log_newpage_buffer(buffer, true);
	END_CRIT_SECTION();
	UnlockReleaseBuffer(buffer);
}

} /* namespace vecext::hnsw */
