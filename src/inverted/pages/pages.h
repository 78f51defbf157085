/*
 * pages.h: the page format of an inverted index, and its metapage.
 *
 * Every page ends with a stamp: its kind, and the number of its segment or of its place in the
 * pending chain. Numbers are never used twice. So the stamp tells a reader whether a page was
 * reused, and it tells a writer whether a page is free. src/inverted/README.md has the lock order.
 */
#pragma once

#include <array>
#include <span>

#include "pages/page_change.h"
#include "vecext/postings/row_map.h"

namespace vecext::inverted {

constexpr BlockNumber kMetaBlock = 0;
constexpr uint32 kMetaMagic = 0x56454e49; /* "VENI" */
constexpr uint32 kFormatVersion = 1;
constexpr uint16 kPageId = 0xe4d6; /* the last bytes of every page, for pg_filedump and the like */
constexpr uint32 kMaxSegments = 32;

/* What an index holds. The number is the metapage's feature flags, so older libraries refuse newer kinds. */
enum class ValueKind : uint8 { kSparse = 0, kMultivector = 1, kText = 2, kTextArray = 6, kDense = 32, kHalfDense = 96 };

/* Further feature flags: texts come with their spellings, and with keys for pairs. Version 0.2.0 has neither. */
constexpr uint32 kVocabularyFeature = 8, kPairsFeature = 16, kTextFeatures = kVocabularyFeature | kPairsFeature;

/* The flag of an index of dense vectors while it has a former centre. Version 0.4.0 knows only one centre. */
constexpr uint32 kFormerCentreFeature = 128;

inline bool is_text(ValueKind kind)
{
	return kind == ValueKind::kText || kind == ValueKind::kTextArray;
}

inline bool is_dense(ValueKind kind)
{
	return kind == ValueKind::kDense || kind == ValueKind::kHalfDense;
}

/* Whether rows are stored as codes. A search of such an index may miss rows. */
inline bool has_codes(ValueKind kind)
{
	return kind == ValueKind::kMultivector || is_dense(kind);
}

using postings::PageKind;
using postings::Segment;

/* Kinds of pages outside of segments. A blank page is reserved for its number; with 0 it is free. */
constexpr PageKind kMetaPage{16}, kPendingPage{17}, kBlankPage{18}, kCentrePage{19};

struct PageStamp {
	uint64 number;
	BlockNumber next; /* of a pending page */
	PageKind kind;
	uint16 page_id;
};
static_assert(sizeof(PageStamp) == 16);

constexpr Size kContentOffset = MAXALIGN(SizeOfPageHeaderData);
static_assert(kContentOffset + postings::kPageBytes + sizeof(PageStamp) <= BLCKSZ);

/* A byte of the pending chain. */
struct PendingPlace {
	uint64 number; /* grows by 1 from page to page */
	BlockNumber block;
	uint32 offset; /* in the page's content */
};

/* The content of a pending page begins with this. */
struct PendingHeader {
	uint64 rows; /* ever appended to the index, up to the end of this page */
};

/* A row on a pending page, or a piece of one that no page can hold. It is followed by `count`
 * keys and `count` values. The last piece stands for the row. */
struct PendingPiece {
	uint8 row[postings::RowEntry::kBytes]; /* as in a row map */
	uint16 count;
	uint16 first; /* elements in earlier pieces */
	uint16 total; /* elements of the row */

	/* Pieces with this `total` come before the others of a text. They hold its packed spellings in place of
	 * elements, and `first` numbers them. */
	static constexpr uint16 kSpellings = 0xffff;
	/* The `first` of a dense vector that is pending as floats. */
	static constexpr uint16 kFloats = 1;
	static constexpr Size kElementBytes = sizeof(uint32) + sizeof(float);
	Size bytes() const { return sizeof *this + count * kElementBytes; }
};
static_assert(sizeof(PendingPiece) == 12);

/* The piece of a multivector or a dense vector has this in place of keys and values, and then its part of the
 * codes, padded to `count` elements. Its `first` is 0 or kFloats, and its `total` is the number of dimensions. */
struct CodePiece {
	uint32 first; /* bytes in earlier pieces, a multiple of kElementBytes */
	uint32 total; /* bytes of the row */
};
static_assert(sizeof(CodePiece) == PendingPiece::kElementBytes);

struct SegmentList {
	uint64 count;
	Segment entries[kMaxSegments];

	std::span<const Segment> all() const { return {entries, count}; }
	/* Null if the list has no such segment. */
	const Segment *find(uint64 number) const
	{
		for (const Segment &segment : all())
			if (segment.number == number)
				return &segment;
		return nullptr;
	}
};

/* A flush turns pending rows into a segment. A compaction merges segments only. */
enum MergeKind { kFlush, kCompaction, kMergeKinds };

constexpr int64 kNoDimensions = 0, kMixedDimensions = -1, kTextDimensions = 1;

/* The pages of centre.h. Their number is that of the merge that wrote them. Unused blocks are 0. */
struct CentrePlace {
	uint64 number; /* 0 without a centre */
	BlockNumber blocks[8];
};

/* In any copy of the metapage, each row is either pending or in exactly one of `segments`. */
struct MetaPage {
	uint32 magic;
	uint32 version;
	uint32 feature_flags; /* a reader refuses those that it does not know */
	postings::Similarity similarity;
	uint8 unused[3];
	int64 dimensions;   /* of all vectors since the build, deleted ones included; or one of the two constants */
	uint64 blocks;      /* every page that this copy leads to lies below */
	uint64 next_number; /* for a segment */
	uint64 writing[kMergeKinds]; /* segments that were begun and not finished, or 0 */
	uint64 merged_rows;          /* rows ever appended before `head` */
	PendingPlace head;           /* the first row that is in no segment */
	PendingPlace tail;           /* the first piece of the last page */
	PendingPlace retired_head;   /* `head` before the last merge, until the pages between them are freed */
	SegmentList segments;        /* in the order in which they were finished */
	SegmentList retired;         /* replaced by the last merge; kept for the scans that are under way */
	std::array<uint32, 2>
		text_libraries;        /* versions at the build, by filter::TextLibrary; 0 if unused or built by 0.2.0 */
	CentrePlace centre;        /* of dense vectors; the metapages of older versions end before it */
	CentrePlace former_centre; /* until no code refers to it; the metapages of 0.4.0 end before it */
	uint64 former_rows;        /* rows ever appended before `centre` replaced it */
	uint64 surveyed_rows;      /* ever appended, when the centre was last compared with the rows */

	ValueKind kind() const { return static_cast<ValueKind>(feature_flags & ~(kTextFeatures | kFormerCentreFeature)); }
	bool has_former_centre() const { return (feature_flags & kFormerCentreFeature) != 0; }
	/* Numbers grow, and each segment is written with the centre of its time. */
	bool has_former_codes(const Segment &segment) const
	{
		return has_former_centre() && segment.terms > 0 && (centre.number == 0 || segment.number < centre.number);
	}
	bool has_centre() const { return is_dense(kind()) && centre.number != 0; }
	bool has_pairs() const { return (feature_flags & kPairsFeature) != 0; }
	bool has_vocabulary() const { return (feature_flags & kVocabularyFeature) != 0; }
};
static_assert(sizeof(MetaPage) == 4328);

inline PageStamp *stamp_of(Page page)
{
	return reinterpret_cast<PageStamp *>(page + BLCKSZ - sizeof(PageStamp));
}
inline bool has_stamp(Page page, PageKind kind, uint64 number)
{
	const PageStamp *stamp = stamp_of(page);
	return stamp->page_id == kPageId && stamp->kind == kind && stamp->number == number;
}
template <class T = uint8> T *content_of(Page page, Size offset = 0)
{
	return reinterpret_cast<T *>(page + kContentOffset + offset);
}
/* pd_lower ends the content, so that WAL leaves out the rest. */
inline Size content_size(Page page)
{
	return Max(Size{reinterpret_cast<PageHeader>(page)->pd_lower}, kContentOffset) - kContentOffset;
}

inline ItemPointerData tid_of(postings::Row row)
{
	ItemPointerData tid;
	ItemPointerSet(&tid, row.block, row.offset);
	return tid;
}
inline postings::Row row_of(const ItemPointerData &tid)
{
	return {ItemPointerGetBlockNumberNoCheck(&tid), tid.ip_posid};
}
/* Sorts like the row's address. */
inline uint64 address_of(postings::Row row)
{
	return uint64{row.block} << 16 | row.offset;
}
inline uint32 live_rows(const Segment &segment)
{
	return segment.documents - segment.dead;
}

void init_page(Page page, PageKind kind, uint64 number);
/* The caller makes sure that there is room. */
void append_content(Page page, const void *bytes, Size size);

/* Replaces an exclusively locked page, and logs it whole. */
void overwrite_page(Relation index, Buffer buffer, Page image);

class PageChange : public pages::PageChange {
public:
	explicit PageChange(Relation index);
};

/* Locks the metapage with BUFFER_LOCK_SHARE or BUFFER_LOCK_EXCLUSIVE. Raises an error unless
 * this library can read it. */
Buffer lock_meta(Relation index, int mode);
MetaPage read_meta(Relation index);
/* Gives zeros for a damaged metapage, which must not stop the queries that do not use the index. */
std::array<uint32, 2> read_text_libraries(Relation index);

/* Calls edit(MetaPage &) under the exclusive lock, and logs what it changed. */
template <class Edit> void change_meta(Relation index, Edit edit)
{
	const Buffer buffer = lock_meta(index, BUFFER_LOCK_EXCLUSIVE);
	PageChange change(index);
	Page page = change.edit(buffer);
	reinterpret_cast<PageHeader>(page)->pd_lower = kContentOffset + sizeof(MetaPage); /* older ones are shorter */
	edit(*content_of<MetaPage>(page));
	change.finish();
	UnlockReleaseBuffer(buffer);
}

/* Whether a merge has replaced a part of the index since `meta` was copied. If a reader misses
 * a page and this is false, the index is corrupt. */
bool is_outdated(Relation index, const MetaPage &meta);

/* Raises a failure to read the index as an error. A missing page counts as corruption. */
void raise_if_damaged(Relation index, const Status &status);

} /* namespace vecext::inverted */
