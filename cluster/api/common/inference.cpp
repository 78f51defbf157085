/*
 * inference.cpp: see inference.h.
 */
#include "api/common/inference.h"

#include <algorithm>
#include <atomic>
#include <cctype>

#include <spdlog/spdlog.h>

#include "api/common/input_memory.h"
#include "model/error.h"
#include "vecext/bm25.h"
#include "vecext/filter/text_libraries.h"

namespace vecext::api {

namespace {

bool names_bm25(std::string_view model)
{
	const auto same = [](unsigned char given, char lower) { return std::tolower(given) == lower; };
	const auto is = [&](std::string_view name) { return std::ranges::equal(model, name, same); };
	return is("qdrant/bm25") || is("bm25");
}

void check_bm25(const Status &status)
{
	if (status.is_ok())
		return;
	const std::string hint = status.hint_text();
	throw model::wrong_input(status.message() + (hint.empty() ? hint : ". " + hint));
}

/* Unknown options are ignored, as in Qdrant: clients pass on those of their local models. */
bm25::Options read_bm25_options(std::string_view json, Arena arena)
{
	bm25::Options options;
	check_bm25(bm25::read_options(json, bm25::UnknownOptions::kIgnore, arena, &options));
	static std::atomic_flag told_of_stems, told_of_version;
	if (options.tokens.stemmer && filter::library_version(filter::TextLibrary::kSnowball) != filter::kSnowball22 &&
		!told_of_stems.test_and_set())
		spdlog::warn("this vecextd does not have Snowball 2.2, so some stems of Qdrant/bm25 differ; upsert points that "
					 "come from another installation again");
	if (options.tokens.needs_version_2 && !told_of_version.test_and_set())
		spdlog::warn(
			R"(Qdrant/bm25 misses words of a requested language; add "tokenizer_version": 2 to the options of both texts and queries)");
	return options;
}

const bm25::Options &default_bm25_options()
{
	static MallocArena memory;
	static const bm25::Options options = read_bm25_options("{}", memory.arena());
	return options;
}

model::SparseVector encode_bm25(const model::InferenceInput &document, bm25::Role role)
{
	MallocArena memory;
	const bm25::Options options =
		document.options.empty() ? default_bm25_options() : read_bm25_options(document.options, memory.arena());
	bm25::Encoder encoder(options, role, document.text, memory.arena());
	while (!encoder.done())
		check_bm25(encoder.advance());

	model::SparseVector vector{std::vector<uint32_t>(encoder.size()), std::vector<float>(encoder.size())};
	check_bm25(encoder.write(vector.indices.data(), vector.values.data()));
	return vector;
}

model::Vector infer(model::Vector vector, bm25::Role role)
{
	const auto *input = std::get_if<model::InferenceInput>(&vector);
	if (!input || !names_bm25(input->model))
		return vector;
	if (input->kind != model::InferenceInput::kDocument)
		throw model::wrong_input("Model " + input->model + " takes only text, not an image or an object");
	return encode_bm25(*input, role);
}

} /* namespace */

model::Vector infer_for_point(model::Vector vector)
{
	vector = infer(std::move(vector), bm25::Role::kDocument);
	charge_vector(vector);
	return vector;
}

model::Vector infer_for_query(model::Vector vector)
{
	vector = infer(std::move(vector), bm25::Role::kQuery);
	charge_vector(vector);
	return vector;
}

} /* namespace vecext::api */
