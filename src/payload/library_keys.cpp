/*
 * library_keys.cpp: see library_keys.h.
 */
#include "payload/library_keys.h"

#include <algorithm>

extern "C" {
#include "access/gin_private.h"
#include "utils/builtins.h"
}

namespace vecext::payload {

namespace {

constexpr std::string_view kLibraryMark = "\xff\x04";
constexpr size_t kLibraryKeyBytes = kLibraryMark.size() + 1 + sizeof(uint32);

/* The marks of keys have only the byte ff beyond ASCII, and UTF-8 never has it. */
bool has_token_beyond_ascii(const filter::IndexKey &key)
{
	return std::ranges::any_of(key.bytes, [](unsigned char byte) { return byte >= 0x80 && byte != 0xff; });
}

/* Returns it locked. Before PostgreSQL 17, the function also takes a snapshot, which may be null. */
template <class... Snapshots>
GinBtreeStack *find_leaf(GinBtreeStack *(*find)(GinBtree, bool, bool, Snapshots...), GinBtree tree)
{
	return find(tree, true, false, Snapshots{}...);
}

class LibraryKeyReader {
public:
	LibraryKeyReader(Relation index, const LibraryVersions &current) : index_(index), current_(current)
	{
		initGinState(&gin_, index);
	}

	/* The pending list comes first, because its entries move into the tree. */
	LibraryVersions read()
	{
		for (AttrNumber column = 1; column <= IndexRelationGetNumberOfKeyAttributes(index_); column++)
			if (text_options_of(index_, column) != nullptr) {
				column_ = column;
				read_pending_list();
				read_tree();
			}
		return found_;
	}

private:
	/* Locks the next page before it releases the last one, so that the next one cannot be deleted. */
	Buffer step(Buffer from, BlockNumber to) const
	{
		const Buffer next = to != InvalidBlockNumber ? ReadBuffer(index_, to) : InvalidBuffer;
		if (next != InvalidBuffer)
			LockBuffer(next, GIN_SHARE);
		UnlockReleaseBuffer(from);
		return next;
	}

	void read_pending_list()
	{
		Buffer buffer = ReadBuffer(index_, GIN_METAPAGE_BLKNO);
		LockBuffer(buffer, GIN_SHARE);
		buffer = step(buffer, GinPageGetMeta(BufferGetPage(buffer))->head);
		while (buffer != InvalidBuffer) {
			read_page(BufferGetPage(buffer));
			buffer = step(buffer, GinPageGetOpaque(BufferGetPage(buffer))->rightlink);
		}
	}

	void read_tree()
	{
		GinBtreeData tree;
		const text *first = cstring_to_text_with_len(kLibraryMark.data(), kLibraryMark.size());
		ginPrepareEntryScan(&tree, column_, PointerGetDatum(first), GIN_CAT_NORM_KEY, &gin_);
		for (Buffer buffer = find_leaf(ginFindLeafPage, &tree)->buffer; buffer != InvalidBuffer;) {
			Page page = BufferGetPage(buffer);
			buffer = step(buffer, read_page(page) > column_ ? InvalidBlockNumber : GinPageGetOpaque(page)->rightlink);
		}
	}

	/* Returns the column of the last entry. */
	int read_page(Page page)
	{
		int column = 0;
		for (OffsetNumber offset = FirstOffsetNumber, last = PageGetMaxOffsetNumber(page); offset <= last; offset++) {
			auto *entry = reinterpret_cast<IndexTuple>(PageGetItem(page, PageGetItemId(page, offset)));
			GinNullCategory category = GIN_CAT_NORM_KEY;
			const Datum key = gintuple_get_key(&gin_, entry, &category);
			column = gintuple_get_attrnum(&gin_, entry);
			if (column == column_ && category == GIN_CAT_NORM_KEY)
				note_key(view_of(DatumGetByteaPP(key)));
		}
		return column;
	}

	void note_key(std::string_view key)
	{
		if (key.size() != kLibraryKeyBytes || !key.starts_with(kLibraryMark))
			return;
		const auto library = static_cast<uint8>(key[kLibraryMark.size()]);
		if (library < found_.size() && (found_[library] == 0 || found_[library] == current_[library]))
			memcpy(&found_[library], &key[kLibraryMark.size() + 1], sizeof(uint32));
	}

	Relation index_;
	LibraryVersions current_, found_ = {};
	GinState gin_ = {};
	AttrNumber column_ = 0;
};

} /* namespace */

void add_library_keys(const filter::TextOptions &options, Arena arena, ArenaVector<filter::IndexKey> *keys)
{
	if (keys->empty() || (*keys)[0].bytes == filter::kTokenlessLookup.key.bytes)
		return;
	const bool needs_icu = std::ranges::any_of(*keys, has_token_beyond_ascii);
	for (const filter::TextLibrary library : filter::kTextLibraries) {
		if (library == filter::TextLibrary::kIcu ? !needs_icu : !filter::uses_library(options, library))
			continue;
		const uint32 version = filter::library_version(library);
		char *key = arena.allocate<char>(kLibraryKeyBytes);
		key[kLibraryMark.copy(key, kLibraryMark.size())] = static_cast<char>(library);
		memcpy(key + kLibraryMark.size() + 1, &version, sizeof version);
		keys->push_back({{key, kLibraryKeyBytes}, 0, 0});
	}
}

LibraryVersions read_library_keys(Relation index, const LibraryVersions &current)
{
	return LibraryKeyReader(index, current).read();
}

} /* namespace vecext::payload */
