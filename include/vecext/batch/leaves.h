/*
 * leaves.h: the matrix products of a batch build, as data, and a device that can compute them.
 *
 * Rows are rounded to bytes and grouped into cells. A *guest* is a row that looks for its nearest rows in
 * some cells. A *leaf* is the product of one cell with all its guests. In float arithmetic, the distance is
 *
 *   (row.bias + guest.bias) - (float(sum(panel byte * guest byte) - guest.excess) * row.unit) * (2 * guest.unit)
 *
 * It can be negative. Of two equal distances, the one with the lower row number is nearer.
 */
#pragma once

#include <cstddef>
#include <cstdint>

namespace vecext::batch {

/* Elements lie in -63..63. A panel stores them with this added, as unsigned bytes. */
constexpr int kPanelOffset = 64;
constexpr uint32_t kPanelRows = 16;
constexpr uint32_t kNoRow = INT32_MAX;

/* Cells are Euclidean, whatever the graph's metric is. */
enum Measure : uint8_t { kEuclidean, kGraphMetric };

/* A rounded row is int8_t[dims], followed by this. dims is a multiple of 64. */
struct RowTail {
	float unit;
	float bias[2];  /* by Measure */
	int32_t excess; /* what kPanelOffset adds to a product with this row */
	float weight;   /* comparable() of hnsw/select.h */
};

/* A panel is this, followed by uint8_t[dims / 4][kPanelRows][4]. */
struct PanelHead {
	float unit[kPanelRows];
	float bias[2][kPanelRows];
	uint32_t row[kPanelRows]; /* they ascend through a cell; kNoRow fills its last panel */
};

struct CellPanels {
	uint32_t dims;
	uint32_t rows; /* all row numbers are lower */
	uint32_t cells;
	const uint32_t *first_panel; /* [cells + 1]; a cell can be empty */
	const uint8_t *panels;
	size_t panel_bytes; /* of one */
};

struct NearRow {
	float distance;
	uint32_t row;
};

struct GuestBatch {
	const int8_t *rows; /* row r begins at r * row_bytes */
	size_t row_bytes;
	const uint32_t *guests; /* [count] row numbers, ascending */
	uint32_t count;
	const uint32_t *cells; /* [count][probes] that each guest visits, none twice; kNoRow fills a short list */
	uint32_t probes;
	uint32_t k;
	Measure measure;
	bool only_earlier; /* a guest wants only rows with lower numbers than its own */
};

/* Computes leaves in place of the CPU. The build checks its answers. */
class LeafDevice {
public:
	/* A thread that waits calls this at least every 20 ms, and holds no lock meanwhile that another thread
	 * waits for without calling it. It throws when the build ends. */
	struct Waiting {
		void (*call)(void *context);
		void *context;
	};

	virtual ~LeafDevice() = default;

	/* Replaces the cells. They stay valid until the next load(), and no nearest() runs meanwhile. False if the
	 * CPU has to do the work. */
	virtual bool load(const CellPanels &cells, Waiting waiting) = 0;

	/* Writes the k nearest rows of each guest to lists[count][k], in any order. kNoRow fills a short list.
	 * Several threads call it at once. False if the CPU has to do the work. */
	virtual bool nearest(const GuestBatch &batch, NearRow *lists, Waiting waiting) = 0;

	/* An answer was wrong. All later calls should return false. Any thread may call. */
	virtual void reject(const char *reason) = 0;
};

} /* namespace vecext::batch */
