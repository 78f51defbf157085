/*
 * text_tokens_fuzz.cpp: every tokenizer takes any bytes, and a text with tokens is found
 * in itself, by its words and as a phrase.
 */
#include "fuzz_target.h"
#include "vecext/filter/text.h"

using namespace vecext;
using namespace vecext::filter;

namespace {

void require_found(const Result<TokenQuery> &cut, TokenSearch::Kind kind, std::string_view text)
{
	if (!cut.is_ok())
		return;
	const TokenQuery query = cut.value();
	fuzz::require(TokenSearch(query, kind).add(text) == (query.size > 0), "a text is found in itself");
}

void require_sources(const TextOptions &options, std::string_view text)
{
	struct Views {
		std::string_view text, source;
	} views = {text, {}};
	const auto lies_outside = [](void *context, std::string_view) {
		const auto [whole, source] = *static_cast<Views *>(context);
		return source.empty() || source.begin() < whole.begin() || source.end() > whole.end();
	};
	fuzz::require(!visit_tokens(options, text, TextSide::kDocument, {lies_outside, &views, &views.source}),
				  "a token comes from a part of the text");
}

} /* namespace */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view text(reinterpret_cast<const char *>(data), size);
	for (Tokenizer tokenizer :
		 {Tokenizer::kWord, Tokenizer::kWhitespace, Tokenizer::kPrefix, Tokenizer::kMultilingual, Tokenizer::kCode}) {
		const TextOptions options = {
			.tokenizer = tokenizer, .version = static_cast<uint8_t>(1 + size / 2 % 2), .ascii_folding = size % 2 == 0};
		MallocArena memory;
		require_found(cut_token_set(options, text, memory.arena()), TokenSearch::kAll, text);
		require_found(cut_phrase(options, text, memory.arena()), TokenSearch::kPhrase, text);
		require_sources(options, text);
	}
	return 0;
}
