/*
 * lifted_vectors_fuzz.cpp: lifting changes neither the bits of a body's vectors, nor its other
 * values, its unknown keys or its error. The input is a point, or else some elements of a vector.
 */
#include "api/rest/decode.h"
#include "api/rest/lifted_vectors.h"
#include "fuzz_target.h"

namespace {

using namespace vecext;
using namespace vecext::api::rest;

template <class T> std::string bits_of(const std::vector<T> &values)
{
	const auto *bytes = reinterpret_cast<const char *>(values.data());
	return std::to_string(values.size()) + ":" + std::string(bytes, bytes + values.size() * sizeof(T));
}

std::string describe_point(const Node &point)
{
	std::string text;
	for (const auto &[name, vector] : decode_point_vectors(point.required("vector"))) {
		text += name + std::to_string(vector.index());
		if (const auto *dense = std::get_if<model::DenseVector>(&vector))
			text += bits_of(*dense);
		else if (const auto *multi = std::get_if<model::MultiVector>(&vector))
			text += bits_of(multi->values);
		else if (const auto *sparse = std::get_if<model::SparseVector>(&vector))
			text += bits_of(sparse->indices) + bits_of(sparse->values);
	}
	for (const char *name : {"payload", "other"})
		text += point.has(name) ? json_text(point.required(name)) : "";
	return text;
}

std::string read_plain(const std::string &json, const AskedKeys::Visitor &on_unknown)
{
	Body body(json);
	std::string text = describe_point(body.root());
	body.finish();
	body.for_each_unknown(on_unknown);
	return text;
}

std::string read_lifted(const std::string &json, const AskedKeys::Visitor &on_unknown)
{
	return decode_lifted(json, describe_point, on_unknown);
}

std::string outcome(decltype(read_plain) read, const std::string &json)
{
	std::string unknown;
	try {
		const std::string point = read(json, [&](std::string_view key) { unknown.append(key).append("\n"); });
		return unknown + point;
	} catch (const model::Error &error) {
		return unknown + "error " + std::to_string(static_cast<int>(error.kind())) + error.what();
	}
}

void compare(const std::string &json)
{
	fuzz::require(outcome(read_lifted, json) == outcome(read_plain, json), "lifted and plain decoding agree");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* Unlike a string, the fuzzer's own buffer has no readable byte behind it. */
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	if (LiftedVectors(input).size() > 0)
		compare(std::string(input));
	else
		compare(R"({"vector":[0.5,)" + std::string(input) + ",1,2,3,4,5,6,7,8,9,10,11,12,13,14]}");
	return 0;
}
