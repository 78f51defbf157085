/*
 * packed_walk_fuzz.cpp: a reader of a packed graph stays within its memory and ends, whatever the bytes are.
 * Readers take no lock, so they may see any mixture of old and new records.
 */
#include <fuzzer/FuzzedDataProvider.h>

#include "../unit/packed/mirror.h"
#include "fuzz_target.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	namespace packed = vecext::packed;
	using vecext::fuzz::require;
	constexpr uint32_t kNodes = 24;
	static packed::Mirror mirror(vecext::Metric::kL2, 20, kNodes, 34, 1);
	static const std::vector<packed::Head> intact = mirror.lines;
	std::ranges::copy(intact, mirror.lines.begin());

	FuzzedDataProvider input(data, size);
	mirror.state.entry = input.ConsumeIntegralInRange<uint32_t>(0, 2 * kNodes);
	std::vector<float> vector = mirror.vectors[0];
	vector[0] = input.ConsumeFloatingPoint<float>();
	const packed::EndRule rule = {input.ConsumeIntegralInRange<uint32_t>(1, 40), input.ConsumeProbability<float>(),
								  input.ConsumeIntegral<uint8_t>(), input.ConsumeIntegral<uint8_t>()};
	while (input.remaining_bytes() > 0) {
		const auto at = input.ConsumeIntegralInRange<size_t>(0, mirror.graph.shape.bytes_for(kNodes + 2));
		mirror.graph.memory[at] = std::byte{input.ConsumeIntegral<uint8_t>()};
	}

	vecext::MallocArena memory;
	packed::Query query{};
	if (!mirror.prepare(memory.arena(), vector, &query))
		return 0;
	const packed::RowId rows[] = {packed::Mirror::row(1), packed::Mirror::row(9), packed::Mirror::row(kNodes)};
	packed::RowBound bounds[std::size(rows)];
	packed::bound_rows(mirror.graph, query, rows, bounds);
	for (const packed::RowBound &bound : bounds)
		require(!std::isnan(bound.least), "bounds can be sorted");
	packed::Walk walk;
	if (walk.begin(memory.arena(), mirror.graph, &query))
		packed::settle_fully(walk, mirror.graph, rule);
	require(walk.measured().size() < mirror.graph.shape.records, "no record is measured twice");
	for (const packed::Measured &node : walk.measured())
		require(node.bounds.least <= node.bounds.most, "bounds are in order");
	return 0;
}
