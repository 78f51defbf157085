/*
 * same_bits_test.cpp: codes and stored structures have the same bits on x86-64 and ARM, in every
 * instruction set. The suites unit and arm64 both compare them with the checksums here.
 *
 * Inputs come from std::mt19937 alone, because the distributions differ between libraries. If you change
 * an algorithm on purpose, take the new checksum from a run on one architecture, and then run the other.
 */
#include <gtest/gtest.h>

#include "built_graph.h"
#include "code_sets.h"
#include "multivector/points.h"
#include "postings/corpus.h"
#include "quantizer/samples.h"
#include "vecext/mixed_kernels.h"
#include "vecext/multivector/max_sim.h"

namespace vecext::same_bits {
namespace {

/* FNV-1a. */
struct BitsChecksum {
	uint64_t value = 0xcbf29ce484222325;

	void add_bytes(const void *bytes, size_t count)
	{
		for (const uint8_t byte : std::span(static_cast<const uint8_t *>(bytes), count))
			value = (value ^ byte) * 0x100000001b3;
	}
	template <class T> void add(const T &plain) { add_bytes(&plain, sizeof plain); }
	template <class T> void add(const std::vector<T> &all) { add_bytes(all.data(), all.size() * sizeof(T)); }
	void add(const postings::MemoryPages &store)
	{
		for (const postings::MemoryPages::Page &page : store.pages)
			add_bytes(page.content.data(), page.size);
	}
};

std::vector<float> fixed_floats(std::mt19937 &random, uint32_t count)
{
	return multivector::draw_rows(random, 1, count).elements;
}

/* Stored norms and choices of neighbours depend on float distances, so those are the portable ones. */
template <class Make> void expect_in_all_sets(uint64_t expected, Make make)
{
	test::for_each_set([&] {
		ASSERT_TRUE(select_mixed_kernels(kernels().set, InstructionSet::kPortable));
		std::mt19937 random(44);
		BitsChecksum sum;
		make(random, sum);
		EXPECT_EQ(sum.value, expected);
	});
}

void add_float_distances(std::mt19937 &random, uint32_t n, BitsChecksum &sum)
{
	const Kernels &with = kernels();
	const std::vector<float> a = fixed_floats(random, n), b = fixed_floats(random, n);
	std::vector<uint16_t> half_a(n), half_b(n);
	with.f32_to_f16(a.data(), half_a.data(), n);
	with.f32_to_f16(b.data(), half_b.data(), n);
	for (const auto distance : {with.l2_squared_f32, with.inner_product_f32, with.l1_f32})
		sum.add(distance(a.data(), b.data(), n));
	for (const auto distance : {with.l2_squared_f16, with.inner_product_f16, with.l1_f16})
		sum.add(distance(half_a.data(), half_b.data(), n));
	sum.add(with.cosine_f32(a.data(), b.data(), n));
	sum.add(with.cosine_f16(half_a.data(), half_b.data(), n));
}

void add_max_sim(std::mt19937 &random, BitsChecksum &sum)
{
	const auto stored = multivector::draw_rows(random, 21, 70), query = multivector::draw_rows(random, 19, 70);
	for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine, Metric::kL1}) {
		MallocArena memory;
		sum.add(multivector::ExactQuery(memory.arena(), query.view(), metric, nullptr).distance(stored.view()));
	}
}

/* AVX-512 has no counterpart on ARM. */
TEST(SameBits, FloatDistancesAreThoseOfPortableOrAvx2)
{
	test::for_each_set([] {
		if (kernels().set == InstructionSet::kAvx512)
			return;
		std::mt19937 random(44);
		BitsChecksum sum;
		for (uint32_t n = 1; n < 1600; n += n < 70 ? 1 : 349)
			add_float_distances(random, n, sum);
		add_max_sim(random, sum);
		EXPECT_EQ(sum.value, kernels().set == InstructionSet::kPortable ? 0x736d972ab2f01e3dU : 0xf906dc0a61c489d1U);
	});
}

void add_edge_codes(std::mt19937 &random, uint32_t dims, int bits, BitsChecksum &sum)
{
	MallocArena memory;
	Rotation rotation;
	rotation.init(memory.arena(), dims, 5);
	const uint32_t padded = rotation.padded();
	const auto rotated = [&] {
		std::vector<float> values = fixed_floats(random, padded);
		rotation.apply(values.data(), values.data());
		return values;
	};
	const std::vector<float> reference = rotated();
	std::vector<uint64_t> code(padded / 64 * bits), block(code.size() * kBlockSlots);
	float add[kBlockSlots], scale[kBlockSlots], estimates[kBlockSlots];
	for (uint32_t slot = 0; slot < kBlockSlots; slot++) {
		const Metric metric = slot % 2 == 0 ? Metric::kL2 : Metric::kInnerProduct;
		const CodeFactors factors =
			encode_residual(metric, bits, padded, rotated().data(), reference.data(), 0.3F, code.data());
		store_code(block.data(), slot, code.data(), padded, bits);
		add[slot] = factors.add;
		scale[slot] = factors.scale;
	}
	CodeQuery query;
	query.init(memory.arena(), padded, bits);
	query.prepare(rotated().data());
	scan_code_block(query, block.data(), add, scale, estimates);
	sum.add(reference);
	sum.add(block);
	sum.add(add);
	sum.add(scale);
	sum.add(estimates);
}

TEST(SameBits, RotationsAndCodesOfEdges)
{
	expect_in_all_sets(0xf0d68a511b875f6fU, [](std::mt19937 &random, BitsChecksum &sum) {
		for (const uint32_t dims : {50, 768, 1100})
			for (const int bits : {1, 2, 4})
				add_edge_codes(random, dims, bits, sum);
	});
}

TEST(SameBits, StatesAndCodesOfQuantizers)
{
	expect_in_all_sets(0x3ceff7106bac3f1eU, [](std::mt19937 &random, BitsChecksum &sum) {
		constexpr uint32_t kDims = 70;
		const std::vector<float> rows = fixed_floats(random, 300 * kDims), coded = fixed_floats(random, 20 * kDims);
		for (const Metric metric : {Metric::kL2, Metric::kInnerProduct})
			for (const QuantizerOptions &options : test::all_options(metric, kDims)) {
				if (options.kind == QuantizerKind::kProduct && options.compression != 16)
					continue;
				test::Trained trained(options, rows);
				const std::vector<uint8_t> codes = trained.encode(coded);
				sum.add(trained.state);
				sum.add(codes);
				sum.add(trained.estimate(rows.data(), codes));
			}
	});
}

void add_built_graph(std::mt19937 &random, Metric metric, int code_bits, BitsChecksum &sum)
{
	constexpr uint32_t kDims = 40, kRows = 200;
	hnsw::GraphBuilder builder;
	ASSERT_TRUE(
		builder.init({metric, ElementType::kFloat32, kDims, 8, 32, code_bits, 7, 1, 1 << 24, kDims * 4}).is_ok());
	for (uint32_t row = 0; row < kRows; row++) {
		const std::vector<float> values = fixed_floats(random, kDims);
		const float norm = hnsw::value_norm(kernels(), ElementType::kFloat32, kDims, values.data());
		bool fits = false;
		ASSERT_TRUE(builder.add(test::row_number(row + 1), {values.data(), norm}, &fits).is_ok() && fits);
	}
	ASSERT_TRUE(builder.link_pending({}, nullptr).is_ok());
	for (uint32_t id = 0; id < builder.node_count(); id++)
		sum.add_bytes(builder.record(0, id).bytes, builder.layout(0).record_bytes);
}

TEST(SameBits, RecordsOfAGraph)
{
	expect_in_all_sets(0xdd732df4dff8c4d8U, [](std::mt19937 &random, BitsChecksum &sum) {
		add_built_graph(random, Metric::kL2, 1, sum);
		add_built_graph(random, Metric::kCosine, 2, sum);
		add_built_graph(random, Metric::kInnerProduct, 0, sum);
	});
}

TEST(SameBits, PagesOfPostings)
{
	expect_in_all_sets(0xdd26464f19447709U, [](std::mt19937 &random, BitsChecksum &sum) {
		postings::Corpus corpus;
		corpus.draw_segment(random, 1500, 40, postings::signed_value);
		corpus.draw_segment(random, 500, 40, postings::positive_value);
		ASSERT_TRUE(corpus.merge().is_ok());
		sum.add(corpus.store);
	});
}

TEST(SameBits, PagesOfMultivectors)
{
	expect_in_all_sets(0x4a73795679cb2005U, [](std::mt19937 &random, BitsChecksum &sum) {
		std::vector<multivector::OwnedRows> values(300);
		for (multivector::OwnedRows &value : values)
			value = multivector::draw_rows(random, 3, 22);
		multivector::Points points;
		points.add_segment(values);
		sum.add(points.store);
	});
}

} /* namespace */
} /* namespace vecext::same_bits */
