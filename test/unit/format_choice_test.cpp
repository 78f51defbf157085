/*
 * format_choice_test.cpp: an index option changes only what it names, for any column.
 */
#include "vecext/hnsw/format_choice.h"

#include <gtest/gtest.h>

#include <tuple>
#include <vector>

namespace vecext::hnsw {

namespace {

using Quantization = QuantizationOption;

/* Calls `check` with the default options of each dense column within these dimensions. */
template <class Check> void for_each_column(uint32_t from_dims, uint32_t to_dims, Check check)
{
	for (const uint32_t dims : {1, 23, 24, 64, 95, 96, 128, 384, 512, 768, 1024, 1536, 2000, 3072, 4096, 8192, 16000})
		for (const ElementType column : {ElementType::kFloat32, ElementType::kFloat16})
			for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine})
				for (const int m : {kMinM, kDefaultM, 48, kMaxM}) {
					SCOPED_TRACE(testing::Message()
								 << dims << " dimensions, element " << static_cast<int>(column) << ", m = " << m);
					if (dims >= from_dims && dims <= to_dims)
						check(FormatRequest{{.m = m}, metric, column, dims, 8152, 40});
				}
}

FormatChoice accepted_format(const FormatRequest &request)
{
	const Result<FormatChoice> choice = choose_format(request);
	EXPECT_TRUE(choice.is_ok()) << choice.status().message();
	return choice.is_ok() ? choice.value() : FormatChoice{};
}

auto records_of(const FormatChoice &choice)
{
	const IndexFormat &format = choice.format;
	return std::tuple(format.compact, format.code_bits, format.value_bytes, format.record_bytes[0],
					  format.pending_entry_bytes, choice.node_codes.kind, choice.node_codes.bits);
}

auto values_of(const FormatChoice &choice)
{
	return std::tuple(choice.format.element, choice.format.exact, choice.format.feature_flags);
}

/* The options that name what a default index has. */
FormatOptions spelled_out(const FormatRequest &request, const FormatChoice &choice)
{
	const IndexFormat &format = choice.format;
	FormatOptions options = request.options;
	options.layout = format.compact     ? LayoutOption::kCompact
					 : format.code_bits ? LayoutOption::kInline
										: LayoutOption::kPlain;
	options.code_bits = format.compact ? choice.node_codes.bits : format.code_bits;
	options.quantization = options.code_bits ? Quantization::kRabitq : Quantization::kNone;
	options.exact = request.column == ElementType::kFloat16 ? ExactOption::kFloat16 : ExactOption::kFloat32;
	if (format.rounded())
		options.exact = ExactOption::kInt16;
	return options;
}

/* The request with each kind and size of codes. */
std::vector<FormatRequest> with_all_codes(const FormatRequest &request)
{
	std::vector<FormatRequest> requests;
	for (int bits = 1; bits <= kMaxNodeCodeBits; bits++)
		requests.emplace_back(request).options.code_bits = bits;
	for (const auto kind :
		 {Quantization::kScalar, Quantization::kBinary, Quantization::kProduct, Quantization::kRabitq})
		requests.emplace_back(request).options.quantization = kind;
	return requests;
}

TEST(FormatChoice, NamingAnyDefaultsChangesNothing)
{
	for_each_column(1, 16000, [](FormatRequest request) {
		const FormatChoice usual = accepted_format(request);
		const FormatOptions unnamed = request.options, named = spelled_out(request, usual);
		for (int subset = 1; subset < 16; subset++) {
			request.options.layout = (subset & 1 ? named : unnamed).layout;
			request.options.code_bits = (subset & 2 ? named : unnamed).code_bits;
			request.options.quantization = (subset & 4 ? named : unnamed).quantization;
			request.options.exact = (subset & 8 ? named : unnamed).exact;
			EXPECT_EQ(records_of(accepted_format(request)), records_of(usual)) << subset;
			EXPECT_EQ(values_of(accepted_format(request)), values_of(usual)) << subset;
		}
	});
}

TEST(FormatChoice, CodesKeepTheLayoutAndTheValues)
{
	for_each_column(kCompactFromDims, 4096, [](const FormatRequest &request) {
		for (const FormatRequest &other : with_all_codes(request)) {
			EXPECT_TRUE(accepted_format(other).format.relies_on_copy());
			EXPECT_EQ(values_of(accepted_format(other)), values_of(accepted_format(request)));
		}
	});
}

TEST(FormatChoice, ValuesKeepTheLayoutAndTheCodes)
{
	for_each_column(kCompactFromDims, 16000, [](FormatRequest request) {
		const FormatChoice usual = accepted_format(request);
		for (const auto exact : {ExactOption::kFloat16, ExactOption::kHeap, ExactOption::kFloat32}) {
			if (exact == ExactOption::kFloat32 && request.column != ElementType::kFloat32)
				continue;
			request.options.exact = exact;
			EXPECT_EQ(records_of(accepted_format(request)), records_of(usual));
		}
	});
}

TEST(FormatChoice, FewerBitsMakeSmallerRecords)
{
	for_each_column(kCompactFromDims, 4096, [](FormatRequest request) {
		uint32_t smaller = 0;
		for (request.options.code_bits = 1; request.options.code_bits <= kMaxNodeCodeBits;
			 request.options.code_bits++) {
			const FormatChoice choice = accepted_format(request);
			EXPECT_EQ(choice.node_codes.bits, request.options.code_bits);
			EXPECT_GE(choice.format.record_bytes[0], smaller);
			smaller = choice.format.record_bytes[0];
		}
	});
}

TEST(FormatChoice, AutoAcceptsWhatAnyLayoutAccepts)
{
	for_each_column(1, 16000, [](const FormatRequest &column) {
		for (FormatRequest request : with_all_codes(column)) {
			const bool is_accepted = choose_format(request).is_ok();
			const int bits = request.options.code_bits;
			request.options.layout = LayoutOption::kCompact;
			EXPECT_EQ(is_accepted, choose_format(request).is_ok()) << bits;
			request.options.layout = LayoutOption::kInline;
			const bool fits_inline = (bits == 1 || bits == 2 || bits == 4) && choose_format(request).is_ok();
			EXPECT_TRUE(is_accepted || !fits_inline) << bits;
		}
	});
}

} /* namespace */

} /* namespace vecext::hnsw */
