/*
 * textquery.cpp: the values of the type textquery, their input and output, and plain_textquery().
 */
#include <algorithm>
#include <new>

#include "types/textquery.h"

extern "C" {
#include "libpq/pqformat.h"
#include "utils/builtins.h"
#include "utils/jsonb.h"
}

#include "pg/arena.h"
#include "types/text_notices.h"

namespace vecext::types {

namespace {

static_assert(std::is_trivially_destructible_v<TextRanker>);

/* Sorting a list of stopwords takes longer than a search, so a session keeps the first few. None is
 * ever dropped, because callers hold on to them. */
struct KnownParameters {
	std::string_view json;
	filter::TextOptions options;
};
constexpr size_t kMostKnownParameters = 64, kLongestKnownParameters = 16'384;
const KnownParameters *known_parameters[kMostKnownParameters];
size_t known_parameter_count = 0;

std::string_view copy_in(MemoryContext context, std::string_view text)
{
	char *copy = static_cast<char *>(MemoryContextAlloc(context, text.size()));
	return {copy, text.copy(copy, text.size())};
}

bm25::TextQuery parse_textquery(std::string_view json)
{
	return made_by_core<bm25::TextQuery>([json](Arena arena) { return bm25::parse_query(json, arena); });
}

Datum read_textquery(std::string_view json)
{
	const bm25::TextQuery query = parse_textquery(utf8_of(json));
	token_options(query.parameters);
	return textquery_datum(query);
}

/* A token can leave the database's encoding: the micro sign of LATIN1 is normalized to a Greek letter. */
const char *write_textquery(Datum datum)
{
	return escaped_for_server(TextDatumGetCString(datum));
}

} /* namespace */

const filter::TextOptions &described_token_options(std::string_view parameters)
{
	for (size_t i = 0; i < known_parameter_count; i++)
		if (known_parameters[i]->json == parameters)
			return known_parameters[i]->options;
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "text parameters", ALLOCSET_SMALL_SIZES);
	auto *read =
		new (MemoryContextAlloc(context, sizeof(KnownParameters))) KnownParameters{copy_in(context, parameters), {}};
	raise_if_utf8_error(
		pg::guarded([&] { return bm25::read_parameters(read->json, pg::throwing_arena(context), &read->options); }));
	if (known_parameter_count < kMostKnownParameters && parameters.size() <= kLongestKnownParameters) {
		MemoryContextSetParent(context, TopMemoryContext);
		known_parameters[known_parameter_count++] = read;
	}
	return read->options;
}

const filter::TextOptions &token_options(std::string_view parameters)
{
	const filter::TextOptions &options = described_token_options(parameters);
	if (!filter::has_stemmers())
		pg::raise_if_error(filter::check_stemmer(options));
	return options;
}

bm25::TextQuery textquery_from(Datum datum)
{
	const text *json = DatumGetTextPP(datum);
	return parse_textquery(copy_in(CurrentMemoryContext, {VARDATA_ANY(json), VARSIZE_ANY_EXHDR(json)}));
}

Datum textquery_datum(const bm25::TextQuery &query)
{
	const auto json = made_by_core<std::string_view>([&](Arena arena) { return bm25::print_query(query, arena); });
	return PointerGetDatum(cstring_to_text_with_len(json.data(), static_cast<int>(json.size())));
}

bm25::TextQuery cut_textquery(const text *words, std::string_view parameters, double k, double b)
{
	pg::raise_if_error(bm25::check_coefficients(k, b));
	const filter::TextOptions &options = token_options(parameters);
	const std::string_view utf8 = utf8_of(words);
	notice_unfit_tokenizer(options, utf8);
	const auto terms = made_by_core<std::span<bm25::WeightedToken>>(
		[&](Arena arena) { return bm25::cut_query(options, utf8, arena); });
	return {terms, k, b, 0, parameters};
}

TextRanker *TextRanker::create(Datum query)
{
	const bm25::TextQuery parsed = textquery_from(query);
	const filter::TextOptions &options = token_options(parsed.parameters);
	void *memory = palloc(sizeof(TextRanker));
	return made_by_core<TextRanker *>([&](Arena arena) { return new (memory) TextRanker(parsed, options, arena); });
}

TextRanker::TextRanker(const bm25::TextQuery &query, const filter::TextOptions &options, Arena arena)
	: query_(query), options_(options), scorer_(query_, options, arena)
{
}

void TextRanker::add_field(std::string_view text, uint32 weight)
{
	scorer_.begin_field();
	in_steps(text, options_, [&](std::string_view step) {
		scorer_.add(step, weight);
		return Status::ok();
	});
}

void TextRanker::require_scores() const
{
	if (!query_.has_scores)
		ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("this text query has no statistics to rank by"),
				errdetail("Its index cannot count the rows, because Citus keeps them in shards."),
				errhint("Add the statistics with the aggregate textquery_corpus."));
}

TextMatch TextRanker::compare(Datum datum, TextForm form)
{
	require_scores();
	TextMatch best = {0, false};
	if (scorer_.scoring().terms.empty())
		return best;
	read(datum, form, [&] {
		best = {std::max(best.score, scorer_.score()), best.overlaps || !scorer_.common_terms().empty()};
	});
	return best;
}

bool TextRanker::matches(Datum datum, TextForm form)
{
	if (matcher_ == nullptr) {
		const Arena arena = pg::throwing_arena(GetMemoryChunkContext(this));
		run_in_core(
			[&] { matcher_ = new (arena.allocate<bm25::TextMatcher>(1)) bm25::TextMatcher(query_, options_, arena); });
	}
	bool is_found = false;
	const auto add = [&](std::string_view text, uint32) {
		matcher_->begin_field();
		in_steps(is_found ? "" : text, options_, [this](std::string_view step) {
			matcher_->add(step);
			return Status::ok();
		});
	};
	matcher_->begin_text();
	read_documents(datum, form, query_.weights, add, [&] {
		is_found = is_found || matcher_->matches();
		matcher_->begin_text();
	});
	return is_found;
}

VECEXT_FUNCTION(vecext_textquery_in)
{
	return read_textquery(PG_GETARG_CSTRING(0));
}

VECEXT_FUNCTION(vecext_textquery_out)
{
	PG_RETURN_CSTRING(write_textquery(PG_GETARG_DATUM(0)));
}

/* The binary form is the text. */
VECEXT_FUNCTION(vecext_textquery_recv)
{
	auto *message = reinterpret_cast<StringInfo>(PG_GETARG_POINTER(0));
	int size = 0;
	return read_textquery(pq_getmsgtext(message, message->len - message->cursor, &size));
}

VECEXT_FUNCTION(vecext_textquery_send)
{
	const char *json = write_textquery(PG_GETARG_DATUM(0));
	StringInfoData message;
	pq_begintypsend(&message);
	pq_sendtext(&message, json, static_cast<int>(strlen(json)));
	PG_RETURN_BYTEA_P(pq_endtypsend(&message));
}

/* plain_textquery(query, parameters, k, b) */
VECEXT_FUNCTION(vecext_plain_textquery)
{
	Jsonb *parameters = PG_GETARG_JSONB_P(1);
	const char *json = JsonbToCString(nullptr, &parameters->root, static_cast<int>(VARSIZE(parameters)));
	return textquery_datum(
		cut_textquery(PG_GETARG_TEXT_PP(0), utf8_of(json), PG_GETARG_FLOAT8(2), PG_GETARG_FLOAT8(3)));
}

} /* namespace vecext::types */
