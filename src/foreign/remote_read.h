/*
 * remote_read.h: the requests of one read of a collection, as a stream of rows.
 *
 * A scan comes in growing pages, and a search in growing batches. A long list of ids is sent in parts. If the server
 * declines to sort or group a part, its rows come from a scan instead.
 */
#pragma once

#include <algorithm>

#include "foreign/row_sorter.h"

#include "foreign/options.h"
#include "foreign/tree.h"

namespace vecext::foreign {

struct Reply;
struct SerialTable;

/* Parts of a message in vecext/row_format.h. */
struct SentTrees {
	int count = 0, value_count = 0;
	std::string_view trees{}, values{};
};

/* The columns of a read. A name is added only once. */
class ReadColumns {
public:
	/* Both return its place. */
	int add(std::string_view name, std::string_view type);
	int add(Form_pg_attribute column) { return add(column_name(column), column_type(column)); }

	int count() const { return count_; }
	std::string_view bytes() const { return names_.bytes(); }

private:
	Message names_;
	int count_ = 0;
};

struct ReadCounters {
	int64 requests, rows;
};

/* All that it points to must outlive the read. */
struct ReadRequest {
	RemoteTable table;
	const ReadColumns *columns;
	bool has_key;
	rows::Read kind = rows::Read::kScan;
	uint64 limit = kUsualLimit;                    /* of the first request */
	std::optional<std::span<const IdBytes>> ids{}; /* ascending; the read has only these points */
	std::span<const IdBytes> excluded{};
	TreeNeeds needs{};
	SentTrees order{}, conditions{}, join_keys{};
	SentTrees additions{}; /* the lists at the end of a message; `count` is that of a group's fields */
	rows::Direction direction{};
	bool sorted_above = false; /* a node above puts late rows in their places (search/plan/late_rows.h) */
	ReadCounters *counters = nullptr;
	SerialTable *serial = nullptr; /* then serial_reads.h notes the answers */
	int key_place = -1;            /* of the shard key among the columns, for `serial` */
	Reply *failure = nullptr;      /* then a failed request ends the read, and is stored here instead of being raised */

	static constexpr uint64 kUsualLimit = 256;
};

/* It lives in the memory context in which it was made, and an error may jump over it. */
class RemoteRead {
public:
	explicit RemoteRead(const ReadRequest &request);

	/* The row lasts until the next call. */
	bool next(RemoteRow *row);

	/* The number at the head of the last answer. */
	uint64 count() const { return count_; }

	/* Frees a temporary file. */
	void end();

private:
	void begin_part();
	std::span<const IdBytes> ids_of_part() const;
	void write_message(rows::Read kind);
	void fetch(rows::Read kind);
	bool next_in_part(RemoteRow *row);
	bool next_scanned(RemoteRow *row);
	bool next_nearest(RemoteRow *row);
	bool next_candidate(RemoteRow *row);
	void remember_batch();
	void sort_all();

	ReadRequest request_;
	MemoryContext memory_, answer_memory_;
	const char *path_;
	Message message_;
	size_t part_ = 0, parts_ = 1;
	uint64 limit_;

	rows::Read kind_ = rows::Read::kScan; /* of the part's requests */
	std::string_view batch_;              /* the rows of the last answer */
	rows::Reader unread_;
	rows::Field cursor_;
	bool has_asked_ = false;
	uint64 count_ = 0;
	bool is_last_ = false;

	/* Of a search: */
	HTAB *returned_ = nullptr; /* the rows of earlier batches */
	bool has_farthest_ = false;
	std::optional<double> farthest_;
	std::optional<RowSorter> sorted_;
};

struct StoredVersion {
	PointName point;
	uint64 version, stamp;

	bool operator==(const StoredVersion &) const = default;
	const IdBytes &id() const { return point.id; }
	std::pair<IdBytes, uint64> rank() const { return {point.id, version}; }
};

/* The points that have one of the ids and one of the shard keys. Both lists ascend. */
struct IdsUnderKeys {
	std::span<const IdBytes> ids;
	std::optional<std::span<const uint64>> keys{}; /* hashes that shard_keys.h knows; unset for all keys */

	bool has_key(uint64 hash) const { return !keys || std::ranges::binary_search(*keys, hash); }
};

/* `key_column` is empty for none. */
class StoredVersions {
public:
	StoredVersions(const RemoteTable &table, std::string_view key_column, const IdsUnderKeys &points,
				   SerialTable *serial = nullptr);
	bool next(StoredVersion *found);

	/* All that are left, by their rank(), in the current memory context. */
	std::span<const StoredVersion> sorted();

private:
	ReadColumns columns_;
	std::optional<RemoteRead> read_;
};

/* Of the column "version". */
uint64 version_in(std::string_view bytes);

} /* namespace vecext::foreign */
