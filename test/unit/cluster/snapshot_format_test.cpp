/*
 * snapshot_format_test.cpp: the files of snapshots, from bytes that are built here. The suite snapshots
 * compares them with Qdrant's engine.
 */
#include <gtest/gtest.h>

#include <random>

#include "api/rest/snapshot_codec.h"
#include "snapshot/qdrant/cbor.h"
#include "snapshot/qdrant/segment.h"
#include "snapshot/qdrant/update_log.h"
#include "snapshot/shard_keys.h"
#include "snapshot/store/store.h"
#include "snapshot/task_queue.h"

namespace vecext::snapshot::qdrant {
namespace {

using std::string_literals::operator""s;

class MemoryArchive final : public Output, files::Sink {
public:
	std::shared_ptr<files::File> temporary_file() override { return files::File::temporary(::testing::TempDir()); }
	void add(const std::string &name, files::BytesPtr start, uint64_t size) override
	{
		writer_.add(name, *start, size);
	}

	Folder finish()
	{
		writer_.finish();
		return Folder::of_archive({"", files::bytes_of(bytes_)});
	}

private:
	void append(std::string_view bytes) override { bytes_ += bytes; }

	std::string bytes_;
	TarWriter writer_{this};
};

Folder archive_with(const std::map<std::string, std::string> &files)
{
	MemoryArchive archive;
	for (const auto &file : files)
		archive.add_text(file.first, file.second);
	return archive.finish();
}

template <class... Numbers> std::string packed(Numbers... numbers)
{
	std::string bytes;
	(append_number(&bytes, numbers), ...);
	return bytes;
}

template <class Work> std::string refusal_of(const Work &work)
{
	try {
		work();
	} catch (const model::Error &error) {
		return error.what();
	}
	return "no refusal";
}

/* "id@offset:version" for each. */
std::string points_in(const Folder &segment)
{
	std::string text;
	for_each_point(segment, [&](const SegmentPoint &point) {
		text +=
			model::to_string(point.id) + "@" + std::to_string(point.offset) + ":" + std::to_string(point.version) + " ";
	});
	return text;
}

TEST(SnapshotTar, KeepsLongNamesHolesAndSizesBeyondOctal)
{
	const std::string name = "a/" + std::string(300, 'n');
	constexpr uint64_t size = uint64_t{1} << 40;
	MemoryArchive archive;
	archive.add(name, files::bytes_of("start"), size);
	archive.add("a.b", files::bytes_of(""), 3);
	const Folder top = archive.finish();
	EXPECT_EQ(top.names(), (std::vector<std::string>{"a.b", "a"}));
	Cursor file(top.folder("a").file(name.substr(2)));
	EXPECT_EQ(file.size(), size);
	EXPECT_EQ(file.bytes(3, 4), "rt\0\0"s);
	EXPECT_EQ(file.number<uint64_t>(size - 8), 0u);
	EXPECT_NE(refusal_of([&] { file.number<uint64_t>(size - 7); }).find("needs 8"), std::string::npos);
	EXPECT_EQ(Cursor(top.file("a.b")).bytes(0, 3), "\0\0\0"s);
}

TEST(SnapshotIds, LaterEntriesOfTheLogWin)
{
	const auto insert = [](uint64_t id, uint32_t offset) { return packed('\1', id, offset); };
	const auto erase = [](uint64_t id) { return packed('\3', id); };
	const std::string log = insert(10, 0) + insert(11, 1) + insert(12, 2) + erase(10) + insert(11, 3) + insert(13, 2) +
							erase(13) + insert(10, 4) + insert(14, 5).substr(0, 11);
	const std::string versions = packed(uint64_t{1}, uint64_t{2}, uint64_t{3}, uint64_t{4}, uint64_t{5});
	EXPECT_EQ(
		points_in(archive_with({{"mutable_id_tracker.mappings", log}, {"mutable_id_tracker.versions", versions}})),
		"11@3:4 10@4:5 ");
}

TEST(SnapshotIds, ATableHasNumbersUuidsAndDeletedPoints)
{
	const std::string table = packed(uint64_t{3}, '\0', uint64_t{7}, 0u, '\0', uint64_t{8}, 1u, '\1') +
							  "\x01\x23\x45\x67\x89\xab\xcd\xef\x01\x23\x45\x67\x89\xab\xcd\xef" + packed(2u);
	std::map<std::string, std::string> files = {{"id_tracker.mappings", table},
												{"id_tracker.versions", packed(uint64_t{1}, uint64_t{2}, uint64_t{3})},
												{"id_tracker.deleted", packed(uint64_t{2})}};
	EXPECT_EQ(points_in(archive_with(files)), "7@0:1 01234567-89ab-cdef-0123-456789abcdef@2:3 ");
	files["id_tracker.mappings"][0] = 2;
	EXPECT_NE(refusal_of([&] { points_in(archive_with(files)); }).find("more than the 2 entries"), std::string::npos);
}

TEST(SnapshotDenseVectors, AMatrixSaysWhichPointsLackOne)
{
	DenseVectors vectors(archive_with({{"matrix.dat", "dataaabbcc"}, {"deleted.dat", "drop\0\0\0\0\2"s}}), {2, 1});
	EXPECT_EQ(vectors.at(0), "aa");
	EXPECT_EQ(vectors.at(1), "");
	EXPECT_EQ(vectors.at(2), "cc");
	EXPECT_NE(refusal_of([&] { vectors.at(3); }).find("matrix.dat"), std::string::npos);
}

TEST(SnapshotDenseVectors, OldFlagsAreInTheSecondFile)
{
	DenseVectors vectors(archive_with({{"vectors/config.json", R"({"chunk_size_vectors":2,"dim":1})"},
									   {"vectors/status.dat", packed(uint64_t{3})},
									   {"vectors/chunk_0.mmap", "ab"},
									   {"vectors/chunk_1.mmap", "c-"},
									   {"deleted/status.dat", packed(uint64_t{1}, uint64_t{1})},
									   {"deleted/flags_b.dat", "\xff"}}),
						 {1, 1});
	std::string all;
	for (uint32_t offset = 0; offset < 4; offset++)
		all += std::string(vectors.at(offset)) + ",";
	EXPECT_EQ(all, ",b,c,,");
}

TEST(SnapshotMultiVectors, KeepTheRowsOfAPointInOneChunk)
{
	constexpr DenseShape row{1000, 4};
	constexpr uint32_t points = 10;
	const auto rows_of = [&](uint32_t offset) {
		return std::string(offset == 1 ? 0 : (1000 + offset) * row.bytes(), static_cast<char>('a' + offset));
	};
	MemoryArchive archive;
	MultiVectorsWriter writer(&archive, "late", row);
	for (uint32_t offset = 0; offset < points; offset++)
		writer.add(rows_of(offset));
	writer.finish();
	const Folder storage = archive.finish().folder("late");
	EXPECT_EQ(Cursor(storage.file("vectors/status.dat")).number<uint64_t>(0), (32u << 20) / row.bytes() + 1009);
	MultiVectors vectors(storage, row);
	for (uint32_t offset = points; offset-- > 0;)
		EXPECT_TRUE(vectors.at(offset) == rows_of(offset)) << offset;
	EXPECT_EQ(vectors.at(points), "");
}

TEST(SnapshotMultiVectors, RefuseRowsThatAreNotThere)
{
	MultiVectors vectors(
		archive_with({{"vectors/config.json", R"({"chunk_size_vectors":4,"dim":2})"},
					  {"vectors/status.dat", packed(uint64_t{6})},
					  {"vectors/chunk_0.mmap", "aabbccdd"},
					  {"offsets/config.json", R"({"chunk_size_vectors":9,"dim":1})"},
					  {"offsets/status.dat", packed(uint64_t{4})},
					  {"offsets/chunk_0.mmap", packed(1u, 2u, 3u, 3u, 2u, 2u, 5u, 2u, 2u, 0u, 1u << 19, 0u)},
					  {"deleted/status.dat", packed(uint64_t{0})},
					  {"deleted/flags_a.dat", ""}}),
		{2, 1});
	EXPECT_EQ(vectors.at(0), "bbcc");
	EXPECT_NE(refusal_of([&] { vectors.at(1); }).find("chunks of 4, but needs 2 from number 3 on"), std::string::npos);
	EXPECT_NE(refusal_of([&] { vectors.at(2); }).find("it has 6 vectors"), std::string::npos);
	EXPECT_NE(refusal_of([&] { vectors.at(3); }).find("offset 3 has 524288 rows"), std::string::npos);
}

TEST(SnapshotPageStore, AValueGoesOnInTheNextPages)
{
	PageStore store(archive_with({{"config.json", R"({"page_size_bytes":4,"block_size_bytes":2,"compression":"None"})"},
								  {"tracker.dat", packed(2u, 0u, 9u, 9u, 9u, 1u, 0u, 1u, 7u)},
								  {"page_0.dat", "..ab"},
								  {"page_1.dat", "cdef"},
								  {"page_2.dat", "g..."}}));
	EXPECT_EQ(store.at(0), nullptr);
	EXPECT_EQ(*store.at(1), "abcdefg");
	EXPECT_EQ(store.at(2), nullptr);
	const auto read_often = [&] {
		for (int i = 0; i < 10; i++)
			store.at(1);
	};
	EXPECT_NE(refusal_of(read_often).find("is invalid"), std::string::npos);
}

TEST(SnapshotSparseVectors, AreEncodedAsQdrantDoes)
{
	const std::string value = packed(uint64_t{3}) + "\0\1\6"s + packed(uint64_t{2}, 0.5f, 1.25f);
	EXPECT_EQ(encode_sparse_value({{4, 28}, {0.5f, 1.25f}}), value);
	for (size_t size = 0; size < value.size(); size++)
		EXPECT_FALSE(decode_sparse_value(value.substr(0, size)).has_value()) << size;
}

TEST(SnapshotSparseVectors, ComeBackAtEveryWidth)
{
	std::mt19937_64 random(1);
	for (int bits = 1; bits <= 32; bits++) {
		model::SparseVector vector;
		for (uint64_t index = (uint64_t{1} << bits) - 1; index <= UINT32_MAX && vector.indices.size() < 50;
			 index += 1 + random() % (uint64_t{1} << bits)) {
			vector.indices.push_back(static_cast<uint32_t>(index));
			vector.values.push_back(static_cast<float>(index % 100));
		}
		const model::SparseVector decoded =
			decode_sparse_value(encode_sparse_value(vector)).value_or(model::SparseVector());
		EXPECT_EQ(decoded.indices, vector.indices);
		EXPECT_EQ(decoded.values, vector.values);
	}
}

TEST(SnapshotCbor, BecomesJson)
{
	EXPECT_EQ(json_of_cbor("\xbf\x61\"\x87\x00\x20\x1b\xff\xff\xff\xff\xff\xff\xff\xff\xf9\x3c\x00\xf5\xf6\xa0\xff"s),
			  R"({"\"":[0,-1,18446744073709551615,1.0,true,null,{}]})");
	EXPECT_EQ(json_of_cbor("\x50"s + std::string(16, '\x11')), R"("11111111-1111-1111-1111-111111111111")");
	for (const std::string &wrong : {""s, "\x00\x00"s, "\x82\x00"s, "\xa1\x00\x00"s, "\xf9\x7c\x00"s, "\xc1\x00"s,
									 "\x81\xff"s, "\x7b" + std::string(8, '\xff'), std::string(300, '\x81') + '\0'})
		EXPECT_EQ(json_of_cbor(wrong), std::nullopt) << ::testing::PrintToString(wrong);
}

/* Bit by bit, so that it shares nothing with the reader's table. */
std::string log_of(const std::string &small_numbers)
{
	std::string log = "wal\0"s + packed(77u);
	uint32_t before = 77;
	for (const char number : small_numbers) {
		const std::string entry = packed(uint64_t{1}, number) + "\0\0\0"s;
		uint32_t crc = 0;
		for (int bit = 0; bit < 32; bit++, before >>= 1)
			crc = crc << 1 | (before & 1);
		for (size_t bit = 0; bit < 8 * entry.size(); bit++)
			crc = crc >> 1 ^ (((crc ^ entry[bit / 8] >> bit % 8) & 1) != 0 ? 0x82f63b78 : 0);
		log += entry + packed(before = ~crc);
	}
	return log;
}

TEST(SnapshotUpdateLog, NumbersEntriesAcrossFiles)
{
	std::map<std::string, std::string> files = {{"closed-9", log_of("\1\2")},
												{"closed-11", log_of("\3")},
												{"open-2", log_of("\4\5")},
												{"open-10", log_of("") + std::string(100, '\0')}};
	const auto updates = [&](uint64_t first) {
		std::string text;
		for_each_update(archive_with(files), first, [&](uint64_t number, const std::string &json) {
			text += std::to_string(number) + "=" + json + " ";
		});
		return text;
	};
	EXPECT_EQ(updates(10), "10=2 11=3 12=4 13=5 ");
	files["first-index"] = R"({"ack_index":12})";
	files["open-2"].back() ^= 1;
	EXPECT_EQ(updates(10), "12=4 ");
	files["closed-9"].back() ^= 1;
	EXPECT_NE(refusal_of([&] { updates(0); }).find("ends at operation 10"), std::string::npos);
}

TEST(SnapshotUpdateLog, HasOperationsInItsOwnForms)
{
	using api::rest::decode_logged_update;
	const auto upsert = std::get<model::UpsertPoints>(
		decode_logged_update(R"({"clock_tag":{},"upsert_points_conditional":{"condition":{"must":[]},"update_mode":)"
							 R"("update_only","points_op":{"batch":{"ids":[1],"vectors":[[0.5]],"payloads":null}}}})")
			.value_or(model::DeletePoints()));
	EXPECT_EQ(upsert.points.size(), 1u);
	EXPECT_EQ(upsert.mode, model::UpdateMode::kUpdateOnly);
	EXPECT_TRUE(upsert.update_filter.has_value());
	EXPECT_FALSE(decode_logged_update(R"({"delete_index":"a"})").has_value());
	EXPECT_NE(refusal_of([] { decode_logged_update(R"({"sync_points":{}})"); }).find("`sync_points`"),
			  std::string::npos);
}

std::string rewritten_keys(const std::string &json)
{
	return shard_keys_json(read_shard_keys({kShardKeysFile, files::bytes_of(json)}));
}

TEST(SnapshotShardKeys, KeepNumbersAndStringsApart)
{
	const std::string both = R"([{"key":"7","shard_ids":[1,2]},{"key":18446744073709551615,"shard_ids":[4]}])";
	EXPECT_EQ(rewritten_keys(both), both);
	EXPECT_EQ(rewritten_keys(R"({"7": [2, 1]})"), R"([{"key":"7","shard_ids":[1,2]}])");
	EXPECT_EQ(rewritten_keys("{}"), "[]");
}

TEST(SnapshotShardKeys, KeepTheirSettings)
{
	const auto active = model::ReplicaState::kActive;
	const model::ShardPlacement older{.replicas = {{5, active}, {6, active}}, .key = "a", .homes = {5, 6}};
	EXPECT_EQ(rewritten_keys(shard_keys_json(shard_keys_of({{1, older}}, 1))),
			  R"([{"key":"a","shard_ids":[1],"replication_factor":2,"placement":[5,6]}])");
}

TEST(SnapshotShardKeys, RefuseWhatNoCollectionCanHave)
{
	const std::pair<const char *, const char *> cases[] = {
		{R"({"a": [1], "b": [1]})", "lists shard 1 twice"},
		{R"({"a": [1], "a": [2]})", R"(lists the shard key "a" twice)"},
		{R"({"a": []})", "has no shards"},
		{R"({"a": [4294967297]})", "cannot have the number 4294967297"},
		{R"([{"key": -1, "shard_ids": [1]}])", "damaged: shard_key_mapping.json"},
		{R"([{"key": "a"}])", "damaged: shard_key_mapping.json"},
		{R"([{"key": 1, "shard_ids": [1], "replication_factor": 0}])", "cannot have the replication_factor 0"},
		{"null", "damaged: shard_key_mapping.json"}};
	for (const auto &one : cases)
		EXPECT_PRED_FORMAT2(::testing::IsSubstring, one.second, refusal_of([&] { rewritten_keys(one.first); }));
}

TEST(SnapshotNames, StayInTheStore)
{
	EXPECT_EQ(folder_of({"c", 3}), "c/shards/3/");
	EXPECT_EQ(folder_of({".."}), ":../");
	EXPECT_EQ(snapshot_name({"c"}, 7, "T"), "c-7-T.snapshot");
	const std::string longest(255, 'x');
	EXPECT_TRUE(is_snapshot_name(snapshot_name({longest}, UINT64_MAX, "2026-01-02-03-04-05")));
	EXPECT_NE(snapshot_name({longest}, 1, "T"), snapshot_name({longest.substr(1) + "y"}, 1, "T"));
}

TEST(SnapshotTasks, OfOneCollectionKeepTheirOrderAndLetOthersPass)
{
	TaskQueue queue;
	const auto submit = [&](const char *collection, const std::function<void(Task &)> &work) {
		return queue.submit(std::make_shared<Task>(TaskKind::kRecovery, collection), work);
	};
	std::future<void> endless = submit("a", [](Task &task) {
		for (;; std::this_thread::sleep_for(std::chrono::milliseconds(1)))
			task.require_wanted();
	});
	std::atomic<int> followers = 0;
	for (int i = 0; i < 5; i++)
		submit("a", [&, i](Task &) { EXPECT_EQ(followers++, i); });
	submit("b", [](Task &) {}).get();
	EXPECT_EQ(followers, 0);
	queue.stop();
	EXPECT_THROW(endless.get(), model::Error);
	EXPECT_TRUE(queue.wait_until_empty(std::chrono::seconds(60)));
	EXPECT_EQ(followers, 5);
}

} /* namespace */
} /* namespace vecext::snapshot::qdrant */
