/*
 * pages.h: what lies on the pages of an hnsw index, and typed access to it.
 *
 * Block 0 is the metapage. Every other page has a kind in its special space:
 *
 *   kind      content
 *   node      records of level 0 (include/vecext/hnsw/node_layout.h), an array of
 *             fixed-size slots from the page's start
 *   upper     the same for levels above 0
 *   value     values stored apart from a record, as chunks behind line pointers
 *   pending   rows not yet in the graph: an array of fixed-size entries
 *   free      nothing; recorded in the free space map
 *
 * A node id is block << slot_bits | slot, for both kinds of node page; slot_bits
 * is the same for both. src/hnsw/README.md draws the pages and argues
 * concurrency; locks.h has the order of locks.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/generic_xlog.h"
#include "storage/bufmgr.h"
#include "storage/bufpage.h"
#include "storage/itemptr.h"
#include "utils/rel.h"
}

#include "hnsw/pages/locks.h"
#include "pages/free_space.h"
#include "pages/page_change.h"
#include "vecext/hnsw/index_format.h"
#include "vecext/recall_curve.h"

namespace vecext::hnsw {

using pages::lock_for_change;
using pages::mapped_page;
using pages::record_free_page;

constexpr BlockNumber kMetaBlock = 0;
constexpr uint16 kPageId = 0xe4d5; /* last bytes of every page, for pg_filedump and the like */

/* Blocks that a pass over the whole index asks for before it reads them. */
constexpr BlockNumber kReadAhead = 64;

enum class PageKind : uint16 { kMeta = 1, kNode = 2, kUpper = 3, kValue = 4, kPending = 5, kFree = 6 };

struct PageOpaque {
	BlockNumber next; /* node, upper: next page with a free slot; pending: next of the chain; meta: graph_review.h */
	PageKind kind;
	uint16 slots_used;   /* node, upper: slots that are not free */
	uint32 in_free_list; /* node, upper: 1 while linked in the metapage's free list */
	uint16 lone_value;   /* value: 1 if a node is to take the page with its one value */
	uint16 page_id;
};
static_assert(sizeof(PageOpaque) == 16);

/* Where a value stored apart begins. */
struct ValueRef {
	BlockNumber block;
	OffsetNumber item;
};

/* The part that changes, under the metapage's exclusive buffer lock. */
struct IndexState {
	uint32 entry_point; /* record at entry_level, kNoNode while the graph is empty */
	uint32 entry_level;
	BlockNumber free_nodes[2]; /* node and upper pages that have free slots */
	BlockNumber pending_head, pending_tail;
	uint64 pending_head_number; /* rows ever appended before the head page's first entry */
	uint64 node_count;          /* live nodes; before 0.5.0, direct inserts did not count */
	uint64 deleted_count;       /* nodes that VACUUM marked and has not freed yet */
	uint32 centre_version;      /* 0: the centre is the origin, and nodes have no codes yet */
	ValueRef centre;            /* float[dims], when centre_version > 0 and edges or pending rows have codes */
	uint32 unindexed;           /* kUnindexed bits: the table has, or had, such rows */
};

/* What nodes' codes are to be made like, and the trained model of them. Follows
 * the state, since formats before kFeatureCompact end there. */
struct NodeCodeState {
	uint8 kind; /* QuantizerKind; what follows as in QuantizerOptions */
	uint8 bits;
	uint8 binary_width;
	uint8 binary_query;
	uint8 compression;
	float quantile;
	ValueRef model; /* when centre_version > 0 */
	uint32 model_bytes;
};

/* Rows that an index leaves out: those without a distance, and those so long that
 * distances from them may overflow. */
constexpr uint32 kUnindexedNull = 1, kUnindexedZeroNorm = 2, kUnindexedHuge = 4, kUnindexedKinds = 7;
/* Beside a bit, shifted by this: VACUUM looks whether such rows are left (unindexed_marks.h). */
constexpr int kDoubtShift = 16;

/* How a search reads the graph. */
enum CurveKind : uint8 { kPagesCurve, kCopyCurve, kLeanCopyCurve, kCurveKinds };

struct MeasuredCurve {
	int64 time;                  /* a TimestampTz */
	uint64 nodes, removed_nodes; /* at that time */
	RecallCurve curve;
};

/* Raise it when the meaning of an ef changes. Curves of other versions are ignored, and measured again. */
constexpr uint64 kCurvesVersion = 1;

/* See hnsw/recall/README.md. Libraries before 0.4.0 neither read nor write it, so their indexes have zeros here. */
struct RecallState {
	uint64 removed_nodes; /* by all VACUUMs; popular ones weigh more, and those that a review has linked count too */
	uint64 version;
	MeasuredCurve curves[kCurveKinds];

	bool was_measured(CurveKind kind) const { return version == kCurvesVersion && curves[kind].time != 0; }
	bool has_curve(CurveKind kind) const { return version == kCurvesVersion && !curves[kind].curve.is_empty(); }
};
static_assert(sizeof(RecallState) == 352);

/* Set with the second centre, because a library before 0.5.0 would read every code by the latest model. */
constexpr uint32 kFeatureRecentred = 8;

/* See write/recentre.h. All zero until the index gets its second centre. */
struct RecentreState {
	BlockNumber next_block; /* records from here on may have codes of an earlier model; 0 if none has */
	/* Those before the present ones. A reader may have read the metapage just before they were replaced. */
	ValueRef former_centre, former_model;
};

struct MetaPage {
	IndexFormat format;
	IndexState state;
	NodeCodeState codes; /* kFeatureCompact only */
	RecallState recall;
	RecentreState recentre;
};

/* First thing on a pending page. Entries follow at kPendingEntriesOffset. */
struct PendingPageHeader {
	uint64 sequence;        /* grows by 1 along the chain and at each reuse */
	uint64 first_number;    /* rows ever appended to the index before this page's first entry */
	uint32 count;           /* entries in use */
	uint32 centre_version;  /* that the codes on this page are relative to */
	BlockNumber value_tail; /* value page that took the last value, to try first */
	uint32 is_private;      /* hint: one backend has reserved all entries */
};

enum class PendingState : uint8 {
	kPending = 0,
	kWritten = 1, /* its node is in the graph but edges to it may be missing */
	kMerged = 2,  /* found through the graph */
	kDead = 3,    /* VACUUM removed the row, or the entry is only reserved */
};

/* A row waiting to be merged. The code (pending_bits per dimension, relative to
 * the centre) follows in coded indexes. */
struct PendingEntry {
	RowId row;
	PendingState state;
	uint8 killed; /* hint: the row is dead to everyone */
	BlockNumber value_block;
	OffsetNumber value_item;
	uint16 reserved;
	float norm;
	uint32 node;        /* kWritten, kMerged: its node at level 0 */
	float error;        /* half width of the estimate's interval per unit of |q'| */
	float add, scale;   /* CodeFactors */
	uint32 value_taken; /* 1: it has no value to free, because its node took that or VACUUM freed it */
};
static_assert(sizeof(PendingEntry) == 40);

/* Head of each chunk of a value stored apart. */
struct ValueChunk {
	BlockNumber next_block; /* InvalidBlockNumber at the last chunk */
	OffsetNumber next_item;
	RowId row;          /* whose value it was when written: tells a reused chunk */
	uint32 total_bytes; /* of the whole value; 0 in all but the first chunk */
};
static_assert(sizeof(ValueChunk) == 16);

constexpr Size kPageContent = MAXALIGN(SizeOfPageHeaderData);
constexpr Size kPageRoom = BLCKSZ - kPageContent - MAXALIGN(sizeof(PageOpaque));
constexpr Size kMostSlotsOfPage = kPageRoom / sizeof(NodeHeader); /* of a node page */
constexpr Size kPendingEntriesOffset = kPageContent + MAXALIGN(sizeof(PendingPageHeader));
constexpr Size kMaxChunkBytes =
	(kPageRoom - sizeof(ItemIdData) - sizeof(ValueChunk)) / MAXIMUM_ALIGNOF * MAXIMUM_ALIGNOF;

/* Always at the end. To find it by the page's header would cost searches a cache
 * miss more for each page. */
inline PageOpaque *page_opaque(Page page)
{
	return reinterpret_cast<PageOpaque *>(page + BLCKSZ - sizeof(PageOpaque));
}
inline MetaPage *meta_page(Page page)
{
	return reinterpret_cast<MetaPage *>(PageGetContents(page));
}
inline PendingPageHeader *pending_header(Page page)
{
	return reinterpret_cast<PendingPageHeader *>(PageGetContents(page));
}
inline PendingEntry *pending_entry(Page page, const IndexFormat &format, uint32 i)
{
	return reinterpret_cast<PendingEntry *>(page + kPendingEntriesOffset + Size{i} * format.pending_entry_bytes);
}
inline uint64 *pending_code(PendingEntry *entry)
{
	return reinterpret_cast<uint64 *>(entry + 1);
}
inline uint32 pending_capacity(const IndexFormat &format)
{
	return (BLCKSZ - MAXALIGN(sizeof(PageOpaque)) - kPendingEntriesOffset) / format.pending_entry_bytes;
}

inline bool is_page_of_kind(Page page, PageKind kind)
{
	return page_opaque(page)->page_id == kPageId && page_opaque(page)->kind == kind;
}
inline bool is_node_page(Page page)
{
	return is_page_of_kind(page, PageKind::kNode) || is_page_of_kind(page, PageKind::kUpper);
}

inline uint32 node_id(const IndexFormat &format, BlockNumber block, uint32 slot)
{
	return block << format.slot_bits | slot;
}
inline BlockNumber block_of(const IndexFormat &format, uint32 id)
{
	return id >> format.slot_bits;
}
inline uint32 slot_of(const IndexFormat &format, uint32 id)
{
	return id & ((1u << format.slot_bits) - 1);
}
/* 0 for node pages, 1 for upper pages: index into per-level arrays. */
inline int level_class(PageKind kind)
{
	return kind == PageKind::kUpper ? 1 : 0;
}

inline RowId row_of(const ItemPointerData &tid)
{
	return {tid.ip_blkid.bi_hi, tid.ip_blkid.bi_lo, tid.ip_posid};
}
inline ItemPointerData tid_of(const RowId &row)
{
	ItemPointerData tid;
	tid.ip_blkid.bi_hi = row.block_high;
	tid.ip_blkid.bi_lo = row.block_low;
	tid.ip_posid = row.offset;
	return tid;
}
/* Whether row i of a node is marked as dead to everyone, a hint like
 * PendingEntry::killed. */
inline bool row_killed(const NodeHeader &header, int i)
{
	return header.reserved >> i & 1;
}
/* NodeHeader::spare tells which model has made a compact record's code. Builds have left small numbers there, so the
 * tag of a later model has the highest bit set. The first model's is 0. */
constexpr uint32 kLaterModel = uint32{1} << 31;
inline uint32 code_tag_for(uint32 centre_version)
{
	return centre_version > 1 ? kLaterModel | centre_version : 0;
}
inline uint32 code_tag(const NodeHeader &header)
{
	return header.spare >= kLaterModel ? header.spare : 0;
}
/* Orders rows and serves as a hash key. */
inline uint64 row_key(const RowId &row)
{
	return uint64{row.block_high} << 32 | uint64{row.block_low} << 16 | row.offset;
}

/* Where slot `slot` of a node or upper page begins. */
inline Size record_offset(const IndexFormat &format, int level_class, uint32 slot)
{
	return kPageContent + Size{slot} * format.record_bytes[level_class];
}

/* Makes `page` (a buffer's, or a WAL image) an empty page of a kind. */
void init_page(Page page, PageKind kind);

/* Lets WAL cover a node or upper page's slots below `end`. Those above were never
 * used and are zero, which images of the page leave out. */
void cover_slots(Page page, const IndexFormat &format, int level_class, uint32 end);

/* Whether scans may have marked rows of a page as dead. */
bool may_have_marks(Relation index, Page page);

/* Hears of changes while their pages are locked, so it must raise no error. */
struct ChangeObserver {
	/* Before a page changes that has nodes or is to have some. The change may still fail. */
	void (*node_page)(Relation index, BlockNumber block, Page before, Page after);
	/* After the metapage's LSN has moved. */
	void (*metapage)(Relation index, XLogRecPtr before, XLogRecPtr after);
};
/* Set when the library is loaded. */
extern const ChangeObserver *change_observer;

class PageChange : public pages::PageChange {
public:
	PageChange(Relation index, bool building) : pages::PageChange(index, building, may_have_marks) {}
	void finish();
};

/* Copies of the metapage's two parts. read_meta() raises an error when the page
 * is not an hnsw metapage of a format that this library reads. */
MetaPage read_meta(Relation index);

/* Of a page that is about to change. The metapage of an older version is shorter, and WAL covers only its length. */
inline MetaPage *whole_meta_page(Page page)
{
	LocationIndex &end = reinterpret_cast<PageHeader>(page)->pd_lower;
	end = Max(end, kPageContent + sizeof(MetaPage));
	return meta_page(page);
}

/* Calls edit(MetaPage &) under the exclusive lock, as one PageChange of the metapage alone. */
template <class Edit> void change_meta(Relation index, bool building, Edit edit)
{
	const Buffer buffer = lock_for_change(index, kMetaBlock);
	PageChange change(index, building);
	edit(*whole_meta_page(change.edit(buffer)));
	change.finish();
	UnlockReleaseBuffer(buffer);
}

/* Adds to IndexState::node_count. The caller holds kGraphLock. */
void count_new_nodes(Relation index, uint64 nodes);

/* Notes in the metapage that the table has rows of a kind that is not indexed. */
void note_unindexed(Relation index, uint32 kind);

/* A page to be filled: from the free space map, or by extending the index.
 * Exclusively locked; the caller initialises it within its PageChange. */
Buffer new_buffer(Relation index);

/* The same, always by extending the index. Unless that is being built, the new page
 * is logged as a free one, whose image is next to nothing: so the change that takes it
 * into use is logged like any other. */
Buffer extend_by_page(Relation index, bool building);

/* Raises an error when node_id() has too few bits for the nodes of a block. */
void check_ids_reach(Relation index, const IndexFormat &format, BlockNumber block);

} /* namespace vecext::hnsw */
