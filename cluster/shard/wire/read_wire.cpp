/*
 * read_wire.cpp: see read_wire.h.
 */
#include "shard/wire/read_wire.h"

#include "model/rows.h"
#include "shard/wire/filter.h"

namespace vecext::shard {

namespace pb = wire::pb;
using model::PayloadFieldType;
using model::PayloadSelection;
using model::VectorSelection;

namespace {

constexpr std::array kPayloadSelections{PayloadSelection::kNone, PayloadSelection::kAll, PayloadSelection::kInclude,
										PayloadSelection::kExclude};
constexpr std::array kVectorSelections{VectorSelection::kNone, VectorSelection::kAll, VectorSelection::kNamed};
constexpr std::array kFieldTypes{PayloadFieldType::kKeyword,  PayloadFieldType::kInteger, PayloadFieldType::kFloat,
								 PayloadFieldType::kGeo,      PayloadFieldType::kText,    PayloadFieldType::kBool,
								 PayloadFieldType::kDatetime, PayloadFieldType::kUuid};

/* In the order of the variants' alternatives. */
constexpr std::array kScorerKinds{pb::Scorer::NEAREST,   pb::Scorer::BEST_SCORE, pb::Scorer::SUM_SCORES,
								  pb::Scorer::DISCOVERY, pb::Scorer::CONTEXT,    pb::Scorer::FEEDBACK};
constexpr std::array kReadKinds{pb::Read::RETRIEVE, pb::Read::SCROLL,  pb::Read::ORDERED,     pb::Read::SEARCH,
								pb::Read::SAMPLE,   pb::Read::FACTS,   pb::Read::FACET,       pb::Read::COUNT,
								pb::Read::STATUS,   pb::Read::CHANGES, pb::Read::TEXT_SEARCH, pb::Read::ROWS};
static_assert(kScorerKinds.size() == std::variant_size_v<VectorScorer>);
static_assert(kReadKinds.size() == std::variant_size_v<ReadRequest>);

void encode_selection(const Selection &selection, pb::Selection *message)
{
	message->set_payload(wire::encode_enum<pb::Selection::Payload>(kPayloadSelections, selection.payload.kind));
	wire::encode_list(selection.payload.paths, message->mutable_paths());
	message->set_vectors(wire::encode_enum<pb::Selection::Vectors>(kVectorSelections, selection.vectors.kind));
	wire::encode_list(selection.vectors.names, message->mutable_names());
}

Selection decode_selection(const pb::Selection &message)
{
	Selection selection;
	selection.payload.kind = wire::decode_enum(kPayloadSelections, message.payload(), "payload selection");
	selection.payload.paths = wire::decode_list(message.paths());
	selection.vectors.kind = wire::decode_enum(kVectorSelections, message.vectors(), "vector selection");
	selection.vectors.names = wire::decode_list(message.names());
	return selection;
}

void encode_indexed_field(const IndexedField &field, pb::Field *message)
{
	message->set_path(field.path);
	message->set_type(wire::encode_enum<pb::Field::Type>(kFieldTypes, field.type));
}

IndexedField decode_indexed_field(const pb::Field &message)
{
	return {message.path(), wire::decode_enum(kFieldTypes, message.type(), "field type")};
}

void encode_examples(const std::vector<model::Vector> &vectors, wire::Repeated<pb::Vector> *field)
{
	wire::encode_each(vectors, field, wire::encode_vector);
}

std::vector<model::Vector> decode_examples(const wire::Repeated<pb::Vector> &field)
{
	return wire::decode_each(field, wire::decode_vector);
}

struct ScorerEncoder {
	pb::Scorer *message;

	void operator()(const model::Vector &target) const { wire::encode_vector(target, message->mutable_target()); }

	void operator()(const Feedback &feedback) const
	{
		(*this)(feedback.target);
		encode_examples(feedback.examples, message->mutable_examples());
		wire::encode_list(feedback.scores, message->mutable_scores());
		message->set_a(feedback.a);
		message->set_b(feedback.b);
		message->set_c(feedback.c);
	}

	template <class Scorer> void operator()(const Scorer &scorer) const
	{
		if constexpr (requires { scorer.target; })
			(*this)(scorer.target);
		encode_examples(scorer.positive, message->mutable_positive());
		encode_examples(scorer.negative, message->mutable_negative());
	}
};

VectorScorer decode_scorer(const pb::Scorer &message)
{
	const bool has_pairs = message.kind() == pb::Scorer::DISCOVERY || message.kind() == pb::Scorer::CONTEXT;
	if ((has_pairs && message.positive_size() != message.negative_size()) ||
		message.examples_size() != message.scores_size())
		throw wire::malformed("the lists of a scorer differ in length");
	model::Vector target = wire::decode_vector(message.target());
	auto positive = decode_examples(message.positive()), negative = decode_examples(message.negative());
	switch (message.kind()) {
	case pb::Scorer::NEAREST:
		return target;
	case pb::Scorer::BEST_SCORE:
		return BestScore{std::move(positive), std::move(negative)};
	case pb::Scorer::SUM_SCORES:
		return SumScores{std::move(positive), std::move(negative)};
	case pb::Scorer::DISCOVERY:
		return Discovery{std::move(target), std::move(positive), std::move(negative)};
	case pb::Scorer::CONTEXT:
		return Context{std::move(positive), std::move(negative)};
	case pb::Scorer::FEEDBACK:
		return Feedback{std::move(target),
						decode_examples(message.examples()),
						wire::decode_list(message.scores()),
						message.a(),
						message.b(),
						message.c()};
	default:
		throw wire::malformed("unknown scorer " + std::to_string(message.kind()));
	}
}

void encode_sieve(const Sieve &sieve, pb::Search *message)
{
	if (const auto *passing = std::get_if<model::Filter>(&sieve))
		wire::encode_filter(*passing, message->mutable_passing());
	if (const auto *fill = std::get_if<GroupFill>(&sieve)) {
		pb::Search::GroupFill *filling = message->mutable_filling();
		filling->set_path(fill->path);
		filling->set_groups(fill->groups);
		filling->set_size(fill->size);
		filling->set_points(fill->points);
	}
}

Sieve decode_sieve(const pb::Search &message)
{
	if (message.has_passing())
		return wire::decode_filter(message.passing());
	if (!message.has_filling())
		return {};
	const pb::Search::GroupFill &fill = message.filling();
	return GroupFill{fill.path(), fill.groups(), fill.size(), fill.points()};
}

template <class Search> void encode_any_search(const Search &search, pb::Search *message)
{
	message->set_offset(search.offset);
	encode_sieve(search.sieve, message);
	if (search.idf_corpus)
		wire::encode_filter(*search.idf_corpus, message->mutable_idf_corpus());
}

template <class Search> void decode_any_search(const pb::Search &message, Search *search)
{
	search->offset = message.offset();
	search->sieve = decode_sieve(message);
	if (message.has_idf_corpus())
		search->idf_corpus = std::make_shared<const model::Filter>(wire::decode_filter(message.idf_corpus()));
}

void encode_aim(const model::RecallAim &aim, pb::Read *read)
{
	read->set_target_recall(aim.target);
	read->set_raises_ef(aim.raises_ef);
}

model::RecallAim decode_aim(const pb::Read &read)
{
	return {read.target_recall(), read.raises_ef()};
}

/* The details of a read are its members other than filter, limit, selection and ids. */

void encode_details(const VectorSearch &search, pb::Read *read)
{
	pb::Search *message = read->mutable_search();
	message->set_vector(search.vector);
	message->mutable_scorer()->set_kind(kScorerKinds.at(search.scorer.index()));
	std::visit(ScorerEncoder{message->mutable_scorer()}, search.scorer);
	message->set_ef(search.ef);
	encode_aim(search.aim, read);
	message->set_ef_with_target(search.ef_with_aim);
	if (search.rescore)
		message->set_rescore(*search.rescore);
	if (search.oversampling)
		message->set_oversampling(*search.oversampling);
	message->set_exact(search.exact);
	encode_any_search(search, message);
}

void decode_details(const pb::Read &read, VectorSearch *search)
{
	const pb::Search &message = read.search();
	search->vector = message.vector();
	search->scorer = decode_scorer(message.scorer());
	search->ef = message.ef();
	search->aim = decode_aim(read);
	search->ef_with_aim = message.ef_with_target();
	if (message.has_rescore())
		search->rescore = message.rescore();
	if (message.has_oversampling())
		search->oversampling = message.oversampling();
	search->exact = message.exact();
	decode_any_search(message, search);
}

void encode_details(const TextSearch &search, pb::Read *read)
{
	pb::TextQuery *message = read->mutable_text();
	message->set_field(search.field);
	message->set_text(search.query.text);
	message->set_k(search.query.k);
	message->set_b(search.query.b);
	if (const auto &websearch = search.query.websearch) {
		read->set_kind(pb::Read::WEBSEARCH);
		message->set_all_words(websearch->all_words);
		message->set_typos(websearch->typos);
	}
	encode_any_search(search, read->mutable_search());
}

void decode_details(const pb::Read &read, TextSearch *search)
{
	const pb::TextQuery &message = read.text();
	search->field = message.field();
	search->query = {message.text(), message.k(), message.b()};
	if (read.kind() == pb::Read::WEBSEARCH)
		search->query.websearch = {message.all_words(), message.typos()};
	decode_any_search(read.search(), search);
}

void encode_details(const ScrollPage &page, pb::Read *message)
{
	if (page.from)
		message->set_from_id(wire::encode_id(*page.from));
}

void decode_details(const pb::Read &message, ScrollPage *page)
{
	if (message.has_from_id())
		page->from = wire::decode_id(message.from_id());
}

void encode_details(const OrderedPage &page, pb::Read *message)
{
	encode_indexed_field({page.order_by.key, page.type}, message->mutable_field());
	message->set_descending(page.order_by.direction == model::OrderDirection::kDescending);
	if (const auto &start = page.order_by.start_from)
		wire::encode_scalar(*start, message->mutable_start_from());
}

void decode_details(const pb::Read &message, OrderedPage *page)
{
	IndexedField field = decode_indexed_field(message.field());
	page->type = field.type;
	model::OrderBy &order = page->order_by;
	order.key = std::move(field.path);
	order.direction = message.descending() ? model::OrderDirection::kDescending : model::OrderDirection::kAscending;
	if (message.has_start_from())
		order.start_from = wire::decode_scalar<decltype(order.start_from)::value_type>(message.start_from());
}

void encode_details(const FactsRead &read, pb::Read *message)
{
	wire::encode_list(read.payload_paths, message->mutable_payload_paths());
	for (const auto &condition : read.conditions)
		wire::encode_condition(*condition, message->add_conditions());
}

void decode_details(const pb::Read &message, FactsRead *read)
{
	read->payload_paths = wire::decode_list(message.payload_paths());
	for (const pb::Condition &condition : message.conditions())
		read->conditions.push_back(std::make_shared<const model::Condition>(wire::decode_condition(condition)));
}

void encode_details(const FacetCount &facet, pb::Read *message)
{
	encode_indexed_field({facet.key, facet.type}, message->mutable_field());
	message->set_may_estimate(!facet.exact);
}

void decode_details(const pb::Read &message, FacetCount *facet)
{
	IndexedField field = decode_indexed_field(message.field());
	facet->exact = !message.may_estimate();
	facet->type = field.type;
	facet->key = std::move(field.path);
}

void encode_details(const PointCount &count, pb::Read *message)
{
	message->set_may_estimate(!count.exact);
}

void decode_details(const pb::Read &message, PointCount *count)
{
	count->exact = !message.may_estimate();
}

void encode_details(const StatusRead &read, pb::Read *message)
{
	wire::encode_each(read.fields, message->mutable_fields(), encode_indexed_field);
	message->set_with_bytes(read.with_bytes);
}

void decode_details(const pb::Read &message, StatusRead *read)
{
	read->fields = wire::decode_each(message.fields(), decode_indexed_field);
	read->with_bytes = message.with_bytes();
}

void encode_details(const ChangesRead &read, pb::Read *message)
{
	if (read.after)
		message->set_after(*read.after);
}

void decode_details(const pb::Read &message, ChangesRead *read)
{
	if (message.has_after())
		read->after = message.after();
}

void encode_details(const RowRead &read, pb::Read *message)
{
	message->set_row_query(read.query->message);
	encode_aim(read.query->aim, message);
	message->set_shard_key(read.key);
	if (read.from)
		message->set_from_id(wire::encode_id(*read.from));
}

void decode_details(const pb::Read &message, RowRead *read)
{
	try {
		read->query = std::make_shared<const model::RowQuery>(message.row_query(), decode_aim(message));
	} catch (const model::Error &error) {
		throw wire::malformed(error.what());
	}
	read->key = message.shard_key();
	if (message.has_from_id())
		read->from = wire::decode_id(message.from_id());
}

template <class Read> void encode_read_as(const Read &read, pb::Read *message)
{
	if constexpr (requires { read.filter; })
		if (read.filter)
			wire::encode_filter(*read.filter, message->mutable_filter());
	if constexpr (requires { read.limit; })
		message->set_limit(read.limit);
	if constexpr (requires { read.selection; })
		encode_selection(read.selection, message->mutable_selection());
	if constexpr (requires { read.ids; })
		message->set_ids(wire::encode_ids(read.ids));
	if constexpr (requires { encode_details(read, message); })
		encode_details(read, message);
}

template <class Read> Read decode_read_as(const pb::Read &message)
{
	Read read;
	if constexpr (requires { read.filter; })
		if (message.has_filter())
			read.filter = std::make_shared<const model::Filter>(wire::decode_filter(message.filter()));
	if constexpr (requires { read.limit; })
		read.limit = message.limit();
	if constexpr (requires { read.selection; })
		read.selection = decode_selection(message.selection());
	if constexpr (requires { read.ids; })
		read.ids = wire::decode_ids(message.ids());
	if constexpr (requires { decode_details(message, &read); })
		decode_details(message, &read);
	return read;
}

} /* namespace */

void encode_read(const ReadRequest &request, pb::Read *message)
{
	message->set_kind(kReadKinds.at(request.index()));
	std::visit([message](const auto &read) { encode_read_as(read, message); }, request);
}

ReadRequest decode_read(const pb::Read &message)
{
	switch (message.kind()) {
	case pb::Read::RETRIEVE:
		return decode_read_as<Retrieval>(message);
	case pb::Read::SCROLL:
		return decode_read_as<ScrollPage>(message);
	case pb::Read::ORDERED:
		return decode_read_as<OrderedPage>(message);
	case pb::Read::SEARCH:
		return decode_read_as<VectorSearch>(message);
	case pb::Read::SAMPLE:
		return decode_read_as<Sample>(message);
	case pb::Read::FACTS:
		return decode_read_as<FactsRead>(message);
	case pb::Read::FACET:
		return decode_read_as<FacetCount>(message);
	case pb::Read::COUNT:
		return decode_read_as<PointCount>(message);
	case pb::Read::STATUS:
		return decode_read_as<StatusRead>(message);
	case pb::Read::CHANGES:
		return decode_read_as<ChangesRead>(message);
	case pb::Read::TEXT_SEARCH:
	case pb::Read::WEBSEARCH:
		return decode_read_as<TextSearch>(message);
	case pb::Read::ROWS:
		return decode_read_as<RowRead>(message);
	default:
		throw wire::malformed("unknown read " + std::to_string(message.kind()));
	}
}

} /* namespace vecext::shard */
