/*
 * shard_wire_test.cpp: calls to remote shards and their replies survive the wire bit for bit.
 *
 * Values are filled and compared member by member, without naming the members. So a member
 * that is added to a request, but not to the codec, fails here.
 */
#include <gtest/gtest.h>

#include <bit>
#include <limits>
#include <random>

#include "model/error.h"
#include "model/rows.h"
#include "shard/wire/shard_wire.h"
#include "vecext/filter/filter.h"

namespace vecext::shard {
namespace {

using std::literals::operator""ms;
using std::literals::operator""s;
using std::literals::operator""sv;

/* Calls `use` with all members of a struct. */
template <class Struct, class Use> void with_members(Struct &value, const Use &use)
{
	if constexpr (requires { Struct{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e, f, g, h, i, j, k, l, m, n] = value;
		use(a, b, c, d, e, f, g, h, i, j, k, l, m, n);
	} else if constexpr (requires { Struct{{}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e, f, g, h, i] = value;
		use(a, b, c, d, e, f, g, h, i);
	} else if constexpr (requires { Struct{{}, {}, {}, {}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e, f, g, h] = value;
		use(a, b, c, d, e, f, g, h);
	} else if constexpr (requires { Struct{{}, {}, {}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e, f, g] = value;
		use(a, b, c, d, e, f, g);
	} else if constexpr (requires { Struct{{}, {}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e, f] = value;
		use(a, b, c, d, e, f);
	} else if constexpr (requires { Struct{{}, {}, {}, {}, {}}; }) {
		auto &[a, b, c, d, e] = value;
		use(a, b, c, d, e);
	} else if constexpr (requires { Struct{{}, {}, {}, {}}; }) {
		auto &[a, b, c, d] = value;
		use(a, b, c, d);
	} else if constexpr (requires { value.second; }) {
		use(value.first, value.second);
	} else if constexpr (requires { Struct{{}, {}, {}}; }) {
		auto &[a, b, c] = value;
		use(a, b, c);
	} else if constexpr (requires { Struct{{}, {}}; }) {
		auto &[a, b] = value;
		use(a, b);
	} else {
		auto &[a] = value;
		use(a);
	}
}

/* A text that differs wherever two values do. Floating-point numbers show their bits. */
template <class T> std::string spelled(const T &value)
{
	std::string text;
	if constexpr (std::is_same_v<T, std::string>)
		text = value;
	else if constexpr (std::is_same_v<T, model::RowQuery>)
		text = value.message;
	else if constexpr (std::is_floating_point_v<T>)
		text = std::to_string(std::bit_cast<uint64_t>(static_cast<double>(value)));
	else if constexpr (std::is_scalar_v<T>)
		text = std::to_string(static_cast<uint64_t>(value));
	else if constexpr (requires { *value; })
		text = value ? spelled(*value) : "none";
	else if constexpr (requires { value.index(); })
		text = std::to_string(value.index()) +
			   std::visit([](const auto &held) -> std::string { return spelled(held); }, value);
	else if constexpr (requires { value.begin(); })
		for (const auto &item : value)
			text += spelled(item);
	else if constexpr (!std::is_empty_v<T>)
		with_members(value, [&](const auto &...members) -> void { ((text += spelled(members)), ...); });
	return '(' + text + ')';
}

class WireValues {
public:
	template <class T> T any()
	{
		T value{};
		depth_++;
		fill(value);
		depth_--;
		return value;
	}

private:
	size_t below(size_t n) { return random_() % n; }
	template <class T> T one_of(std::initializer_list<T> list) { return list.begin()[below(list.size())]; }

	void fill(bool &flag) { flag = below(2) == 0; }
	void fill(std::monostate &) {}
	void fill(std::optional<model::ShardKey> &) {} /* shards know nothing of keys */
	void fill(std::optional<model::ShardKeySelector> &) {}
	void fill(std::vector<model::PrefetchResult> &) {} /* nor of prefetches */
	void fill(model::MatchText::Kind &kind) { kind = static_cast<model::MatchText::Kind>(below(5)); }
	void fill(model::PayloadSelection::Kind &kind) { kind = static_cast<model::PayloadSelection::Kind>(below(4)); }
	void fill(model::VectorSelection::Kind &kind) { kind = static_cast<model::VectorSelection::Kind>(below(3)); }
	void fill(model::PayloadFieldType &type) { type = static_cast<model::PayloadFieldType>(below(8)); }
	void fill(model::OrderDirection &direction) { direction = static_cast<model::OrderDirection>(below(2)); }
	void fill(Patience &patience) { patience = static_cast<Patience>(below(2)); }
	void fill(model::UpdateMode &mode) { mode = static_cast<model::UpdateMode>(below(3)); }

	void fill(model::SharedRowQuery &query) { query = model::versions_query(any<std::string>()); }
	void fill(std::shared_ptr<const model::RowGuard> &) {} /* guard_sometimes() needs the ids first */

	template <class Request> void guard_sometimes(Request &request)
	{
		model::RowGuard guard{{}, any<bool>(), any<std::vector<std::string>>()};
		for (const model::PointId &id : model::named_ids(request))
			fill(guard.read[id].version);
		if (any<bool>())
			request.guard = std::make_shared<const model::RowGuard>(guard);
	}

	void fill(std::string &text)
	{
		text = one_of({""s, "a\0b"s, "é\xff"s, "2016-12-31T23:59:60.0000005+02"s,
					   R"({"n": 18446744073709551615, "f": 5.0, "s": "\u0000"})"s});
	}

	void fill(model::Vector &vector)
	{
		auto sparse = any<model::SparseVector>();
		sparse.indices.resize(sparse.values.size());
		vector = any<bool>() ? model::Vector(sparse) : model::Vector(sparse.values);
		if (!sparse.values.empty() && any<bool>())
			vector = model::MultiVector{any<bool>() ? 1 : static_cast<uint32_t>(sparse.values.size()), sparse.values};
	}

	void fill(model::RingCondition &ring)
	{
		ring = {one_of<uint8_t>({1, 2}), any<std::vector<uint32_t>>(), any<uint32_t>()};
		ring.shards.push_back(ring.shard);
	}

	void fill(model::Uuid &id)
	{
		for (unsigned char &byte : id.bytes)
			fill(byte);
	}

	template <std::integral T> void fill(T &number)
	{
		number = static_cast<T>(one_of<uint64_t>({0, 1, (1ul << 53) + 1, INT64_MAX, 1ul << 63, UINT64_MAX, random_()}));
	}

	template <std::floating_point T> void fill(T &number)
	{
		using Limits = std::numeric_limits<T>;
		number = one_of<T>({0, -T(0), T(0.1), Limits::denorm_min(), Limits::max(), Limits::infinity(),
							-Limits::infinity(), Limits::quiet_NaN()});
	}

	template <class T> void fill(std::shared_ptr<const T> &pointer) { pointer = std::make_shared<const T>(any<T>()); }

	template <class T> void fill(std::optional<T> &value)
	{
		if (any<bool>())
			value = any<T>();
	}

	template <class T> void fill(std::vector<T> &list)
	{
		for (size_t left = depth_ < 9 ? below(3) : 0; left > 0; left--)
			list.push_back(any<T>());
	}

	template <class... Ts> void fill(std::variant<Ts...> &value)
	{
		size_t skipped = below(sizeof...(Ts));
		((skipped-- == 0 ? void(value = any<Ts>()) : void()), ...);
	}

	template <class T> void fill(T &value)
	{
		with_members(value, [this](auto &...members) -> void { (this->fill(members), ...); });
		if constexpr (std::is_same_v<T, Discovery> || std::is_same_v<T, Context>)
			value.negative.resize(value.positive.size());
		if constexpr (requires { value.guard; })
			guard_sometimes(value);
		if constexpr (std::is_same_v<T, Feedback>)
			value.scores.resize(value.examples.size());
		if constexpr (requires {
						  typename T::Answer;
						  value.filter;
					  })
			if (any<bool>())
				value.filter = nullptr;
	}

	std::mt19937_64 random_{1};
	int depth_ = 0;
};

template <class Decode> std::string wire_problem(const Decode &decode)
{
	try {
		decode();
	} catch (const model::Error &error) {
		EXPECT_EQ(error.kind(), model::ErrorKind::kInternal);
		return std::string(error.what()).substr("Service internal error: Malformed message from a peer: "sv.size());
	}
	return "";
}

void expect_read_survives(const ReadCall &call)
{
	EXPECT_EQ(spelled(decode_read_call(encode_read_call(call.target, call.request))), spelled(call));
}

void expect_answer_survives(const ReadRequest &request, const ReadAnswer &answer)
{
	const Reply<ReadAnswer> reply = decode_read_reply(encode_read_reply(answer, 77), request);
	EXPECT_EQ(spelled(reply.result), spelled(answer));
	EXPECT_EQ(reply.points, 77u);
}

SharedFilter filter_of_depth(uint32_t depth)
{
	model::FieldCondition leaf;
	leaf.range = model::NumberRange{UINT64_MAX, {}, {}, {}};
	model::Filter level;
	level.min_should = {{depth == 1 ? model::Condition(leaf) : model::NestedCondition{"x", filter_of_depth(depth - 1)}},
						1};
	return std::make_shared<const model::Filter>(level);
}

TEST(ShardWire, KeepsEveryMemberOfReads)
{
	WireValues values;
	for (int i = 0; i < 2000 && !HasFailure(); i++)
		expect_read_survives(values.any<ReadCall>());
}

TEST(ShardWire, KeepsEveryMemberOfUpdates)
{
	WireValues values;
	for (int i = 0; i < 1000; i++) {
		const auto target = values.any<Target>();
		const auto operation = values.any<model::UpdateOperation>();
		const RequestId id{0, 255, static_cast<uint8_t>(i)};
		const UpdateCall call = decode_update_call(encode_update_call(target, id, operation, 1234ms));
		ASSERT_EQ(call.id, id);
		ASSERT_EQ(spelled(call.target) + spelled(call.operation), spelled(target) + spelled(operation));
		ASSERT_EQ(call.grace.count(), 1234);
		const auto reply = values.any<Reply<UpdateOutcome>>();
		ASSERT_EQ(spelled(decode_update_reply(encode_update_reply(reply.result, reply.points))), spelled(reply));
	}
}

TEST(ShardWire, KeepsEveryMemberOfAnswers)
{
	WireValues values;
	for (int i = 0; i < 300 && !HasFailure(); i++) {
		expect_answer_survives(OrderedPage(), values.any<OrderedPage::Answer>());
		expect_answer_survives(VectorSearch(), values.any<VectorSearch::Answer>());
		expect_answer_survives(FacetCount(), values.any<FacetCount::Answer>());
		expect_answer_survives(PointCount(), values.any<PointCount::Answer>());
		expect_answer_survives(RowRead(), values.any<RowRead::Answer>());
		const auto status = values.any<ShardStatus>();
		expect_answer_survives(StatusRead{std::vector<IndexedField>(status.field_points.size())}, status);
		const auto facts = values.any<PointFacts>();
		FactsRead read;
		read.conditions.resize(facts.conditions.size());
		expect_answer_survives(read, FactsRead::Answer{facts});
	}
}

TEST(ShardWire, TakesTheDeepestFilterButBoundsItsRecursion)
{
	expect_read_survives({{}, PointCount{filter_of_depth(filter::FilterLimits::kDepth + 4)}});
	const std::string too_deep = encode_read_call({}, PointCount{filter_of_depth(200)});
	EXPECT_EQ(wire_problem([&] { decode_read_call(too_deep); }), "not a vecext.wire.pb.ReadCall");
}

TEST(ShardWire, RefusesWhatNoEncoderWrites)
{
	EXPECT_EQ(wire_problem([] { decode_read_call("\x12\x02\x08\x63"); }), "unknown read 99");
	EXPECT_EQ(wire_problem([] { decode_update_call(""); }), "unknown operation 0");
	EXPECT_EQ(wire_problem([] { decode_update_call("\x12\x04\x08\x01\x18\x03"); }), "unknown update mode 3");
	EXPECT_EQ(wire_problem([] { decode_update_reply("\x1a\x02\x01\x01"); }), "an id is cut off");
	EXPECT_EQ(wire_problem([] { decode_read_reply("", StatusRead{{IndexedField()}}); }), "0 fields instead of 1");
	VectorSearch search;
	search.scorer = Context{{model::DenseVector{1, 2}}, {}};
	EXPECT_EQ(wire_problem([&] { decode_read_call(encode_read_call({}, search)); }),
			  "the lists of a scorer differ in length");
	search.scorer = model::SparseVector{{1, 2}, {3}};
	EXPECT_EQ(wire_problem([&] { decode_read_call(encode_read_call({}, search)); }),
			  "the lists of a sparse vector differ in length");
	search.scorer = model::MultiVector{2, {1, 2, 3}};
	EXPECT_EQ(wire_problem([&] { decode_read_call(encode_read_call({}, search)); }),
			  "the values of a multivector are not whole rows");
}

TEST(ShardWire, RefusesAnImpossibleRing)
{
	const auto problem_of = [](const model::RingCondition &ring) {
		model::Filter filter;
		filter.must.emplace_back(ring);
		const PointCount count{std::make_shared<const model::Filter>(filter)};
		return wire_problem([&] { decode_read_call(encode_read_call({}, count)); });
	};
	EXPECT_EQ(problem_of({3, {0}, 0}), "unknown version of the ring");
	EXPECT_EQ(problem_of({2, {}, 0}), "a ring without shards");
}

} /* namespace */
} /* namespace vecext::shard */
