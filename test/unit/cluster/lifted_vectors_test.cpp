/*
 * lifted_vectors_test.cpp: a body whose vectors are lifted out decodes as the whole text does.
 */
#include <gtest/gtest.h>

#include <bit>
#include <charconv>
#include <cmath>
#include <random>

#include "api/rest/decode.h"
#include "api/rest/lifted_vectors.h"

namespace vecext::api::rest {
namespace {

/* The bits of a point's vectors, and its payload. */
std::string point_as_text(const Node &point)
{
	std::string text;
	const auto add = [&](const std::vector<float> &values) {
		for (const float value : values)
			text += std::to_string(std::bit_cast<uint32_t>(value)) + " ";
	};
	for (const auto &named : decode_point_vectors(point.required("vector"))) {
		if (const auto *dense = std::get_if<model::DenseVector>(&named.second))
			add(*dense);
		else if (const auto *multi = std::get_if<model::MultiVector>(&named.second))
			add(multi->values);
		else if (const auto *sparse = std::get_if<model::SparseVector>(&named.second))
			add(sparse->values);
	}
	for (const char *name : {"payload", "other"})
		text += point.has(name) ? json_text(point.required(name)) : "";
	return text;
}

template <class Read> std::string text_or_error(const Read &read)
{
	try {
		return read();
	} catch (const model::Error &error) {
		return error.what();
	}
}

/* Returns how often the body was decoded. */
int expect_same_as_whole(const std::string &json)
{
	int readings = 0;
	const auto counted = [&](const Node &point) {
		readings++;
		return point_as_text(point);
	};
	const std::string lifted = text_or_error([&] { return decode_lifted(json, counted, [](std::string_view) {}); });
	const std::string whole = text_or_error([&] {
		Body body(json);
		std::string text = point_as_text(body.root());
		body.finish();
		return text;
	});
	EXPECT_EQ(lifted, whole) << json;
	return readings;
}

/* 16 elements, of which the second is `element`. */
std::string list_with(const std::string &element)
{
	std::string list = "[0.5," + element;
	for (int i = 0; i < 14; i++)
		list += ",-0.125";
	return list + "]";
}

std::string point_with(const std::string &vector, const std::string &more = "")
{
	return R"({"vector":)" + vector + more + "}";
}

std::string with_decimals(double value, int decimals)
{
	char text[64];
	return {text, std::to_chars(text, std::end(text), value, std::chars_format::fixed, decimals).ptr};
}

TEST(LiftedVectors, ElementsHaveTheSameBits)
{
	std::mt19937 random(1);
	std::normal_distribution<float> normal;
	for (int round = 0; round < 300; round++) {
		std::string list = "[";
		for (int decimals = 1; decimals <= 30; decimals++) {
			const float value = std::ldexp(normal(random), 3 - round % 30);
			const double tie = (double{value} + std::nextafter(value, 100.0F)) / 2;
			list += with_decimals(value, decimals) + ", " + with_decimals(tie, decimals) + ",";
		}
		const std::string json = point_with(list + "1]");
		ASSERT_EQ(LiftedVectors(json).size(), 1U);
		ASSERT_EQ(expect_same_as_whole(json), 1);
	}
}

TEST(LiftedVectors, UnusualAndWrongElementsAreJudgedTheSame)
{
	for (const char *element : {"0",
								"-0",
								"-0.0",
								"-0e0",
								"1e-5",
								"1.5E+3",
								"16777217",
								"1e-46",
								"1e-400",
								"3.4028235e38",
								"3.5e38",
								"1e400",
								"18446744073709551616",
								" 1.5\n",
								"01.5",
								"1.",
								".5",
								"-.5",
								"+1.5",
								"1.e5",
								"1e",
								"-",
								"",
								"1.5.5",
								"1.5 2",
								"0x1.8",
								"inf",
								"NaN",
								"null",
								"\"1.5\"",
								"[1.5]",
								"1.5\f"})
		expect_same_as_whole(point_with(list_with(element)));
}

TEST(LiftedVectors, EveryKindOfVectorIsReadOnce)
{
	const std::string list = list_with("0.1");
	const std::string json =
		point_with(R"({"a\"[\\":)" + list + R"(,"multi":[)" + list + "," + list +
					   R"(],"sparse":{"indices":[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15],"values":)" + list + "}}",
				   R"(,"payload":{"vector":)" + list + R"(,"text":")" + list + "\"}");
	EXPECT_EQ(LiftedVectors(json).size(), 4U);
	EXPECT_EQ(expect_same_as_whole(json), 1);
}

TEST(LiftedVectors, OtherListsKeepTheirDigits)
{
	EXPECT_EQ(expect_same_as_whole(point_with(list_with("0.1"), R"(,"other":)" + list_with("0.123456789012"))), 2);
}

TEST(LiftedVectors, AClientCannotWriteTheirStandIn)
{
	expect_same_as_whole(point_with("[ null,0]", R"(,"unknown":)" + list_with("0.1")));
}

TEST(LiftedVectors, DamagedBodiesAreJudgedTheSame)
{
	const std::string json = point_with(list_with("0.0123456789012345678"), R"(,"payload":{"a":"\\"})");
	for (size_t place = 0; place < json.size(); place++) {
		expect_same_as_whole(json.substr(0, place));
		for (const char byte : std::string_view("\"\\[]{},.-e0 \xff"))
			expect_same_as_whole(std::string(json).replace(place, 1, 1, byte));
	}
}

} /* namespace */
} /* namespace vecext::api::rest */
