/*
 * json_reader.cpp: parsing and typed access.
 */
#include "api/rest/json_reader.h"

#include <cmath>

#include "api/common/input_memory.h"
#include "model/error.h"
#include "api/rest/json_syntax.h"

namespace vecext::api::rest {

namespace {

constexpr char kFormatError[] = "Format error in JSON body: ";

simdjson::dom::parser &thread_parser()
{
	thread_local simdjson::dom::parser parser;
	return parser;
}

std::string_view type_name(simdjson::dom::element value)
{
	switch (value.type()) {
	case simdjson::dom::element_type::ARRAY:
		return "sequence";
	case simdjson::dom::element_type::OBJECT:
		return "map";
	case simdjson::dom::element_type::STRING:
		return "string";
	case simdjson::dom::element_type::BOOL:
		return "boolean";
	case simdjson::dom::element_type::NULL_VALUE:
		return "null";
	case simdjson::dom::element_type::DOUBLE:
		return "floating point";
	default:
		return "integer";
	}
}

} /* namespace */

void shrink_parser(size_t most_bytes)
{
	if (thread_parser().capacity() > most_bytes)
		thread_parser() = simdjson::dom::parser();
}

Body::Body(const std::string &json)
{
	constexpr uint64_t kParsedValueBytes = 24; /* in the parser's index and tape */
	scheduling::charge_input(json.size() + kParsedValueBytes * scheduling::count_json_values(json));
	simdjson::dom::parser &parser = thread_parser();
	if (parser.max_depth() != kMaxJsonDepth && parser.allocate(1 << 16, kMaxJsonDepth))
		throw model::internal("out of memory for a JSON parser");
	const bool copy = json.capacity() - json.size() < simdjson::SIMDJSON_PADDING;
	const auto error = parser.parse(json.data(), json.size(), copy).get(root_);
	/* Qdrant refuses a byte order mark. Only newer versions of simdjson skip it. */
	if (error || json.starts_with("\uFEFF"))
		throw model::Error(model::ErrorKind::kMalformed,
						   kFormatError +
							   find_syntax_error(json, kMaxJsonDepth).value_or(simdjson::error_message(error)));
	asked_ = AskedKeys(parser.doc, json.size());
}

Node Body::root()
{
	return Node(*this, root_);
}

void Body::violation(const Node &at, const std::string &text)
{
	violations_.add(at, text);
}

void Body::finish() const
{
	violations_.finish("Validation error in JSON body");
}

std::string Node::path() const
{
	return path_below(parent_ == nullptr ? std::string() : parent_->path(), key_, index_);
}

Node Node::within(std::string_view segment) const
{
	return below(value_, segment);
}

Node Node::element(simdjson::dom::element value, int64_t index) const
{
	charge_items(value.is_object() ? 2 : 1);
	return inner_element(value, index);
}

Node Node::inner_element(simdjson::dom::element value, int64_t index) const
{
	Node node(*body_, value);
	node.parent_ = this;
	node.index_ = index;
	return node;
}

Node Node::member(simdjson::dom::element value, std::string_view key) const
{
	if (simdjson::dom::object fields; !value_.get(fields))
		body_->asked_.mark_key(fields, key);
	return below(value, key);
}

Node Node::below(simdjson::dom::element value, std::string_view key) const
{
	Node node(*body_, value);
	node.parent_ = this;
	node.key_ = key;
	return node;
}

void Node::malformed(const std::string &text) const
{
	const std::string place = path();
	throw model::Error(model::ErrorKind::kMalformed, kFormatError + (place.empty() ? "" : place + ": ") + text);
}

void Node::expected(std::string_view what) const
{
	malformed("invalid type: " + std::string(type_name(value_)) + ", expected " + std::string(what));
}

simdjson::dom::object Node::object() const
{
	simdjson::dom::object object;
	if (value_.get(object))
		expected("a map");
	return object;
}

simdjson::dom::array Node::array() const
{
	simdjson::dom::array array;
	if (value_.get(array))
		expected("a sequence");
	return array;
}

std::optional<simdjson::dom::element> Node::look_up(std::string_view name) const
{
	const simdjson::dom::object fields = object();
	body_->asked_.mark_struct(fields);
	for (auto field = fields.begin(), end = fields.end(); field != end; ++field)
		if (field.key_equals(name)) {
			body_->asked_.mark_key(fields, field.key());
			return field.value();
		}
	return std::nullopt;
}

bool Node::has(std::string_view key) const
{
	return is_object() && look_up(key);
}

std::optional<Node> Node::field(std::string_view name, std::string_view alias) const
{
	if (const auto found = look_up(name); found && !found->is_null())
		return below(*found, name);
	return alias.empty() ? std::nullopt : field(alias);
}

Node Node::required(std::string_view name, std::string_view alias) const
{
	if (const auto found = field(name, alias))
		return *found;
	malformed("missing field `" + std::string(name) + "`");
}

std::string_view Node::text() const
{
	std::string_view text;
	if (value_.get(text))
		expected("a string");
	return text;
}

bool Node::boolean() const
{
	bool value;
	if (value_.get(value))
		expected("a boolean");
	return value;
}

uint64_t Node::unsigned_integer() const
{
	uint64_t value;
	if (!value_.get(value))
		return value;
	int64_t negative;
	if (!value_.get(negative))
		malformed("invalid value: integer `" + std::to_string(negative) + "`, expected an unsigned integer");
	expected("an unsigned integer");
}

int64_t Node::integer() const
{
	int64_t value;
	if (value_.get(value))
		expected("an integer of 64 bits");
	return value;
}

double Node::number() const
{
	double value;
	if (value_.get(value))
		expected("a number");
	return value;
}

float Node::number32() const
{
	const double value = number();
	const auto narrow = static_cast<float>(value);
	if (!std::isfinite(narrow))
		malformed("number " + number_text(value) + " does not fit a 32-bit float");
	return narrow;
}

uint64_t Node::at_least(uint64_t minimum) const
{
	return not_below(*this, unsigned_integer(), minimum);
}

uint64_t Node::between(uint64_t minimum, uint64_t maximum) const
{
	return api::within(*this, unsigned_integer(), minimum, maximum);
}

double Node::number_at_least(double minimum) const
{
	return not_below(*this, number(), minimum);
}

double Node::number_between(double minimum, double maximum) const
{
	return api::within(*this, number(), minimum, maximum);
}

size_t Node::word_among(std::span<const std::string_view> words) const
{
	const std::string_view given = text();
	size_t place = 0;
	std::string list;
	for (const std::string_view word : words) {
		if (word == given)
			return place;
		list.append(place++ == 0 ? "`" : ", `").append(word).append("`");
	}
	malformed("unknown variant `" + std::string(given) + "`, expected one of " + list);
}

std::optional<bool> optional_bool(const Node &object, std::string_view name)
{
	const auto field = object.field(name);
	return field ? std::optional(field->boolean()) : std::nullopt;
}

std::optional<uint64_t> optional_at_least(const Node &object, std::string_view name, uint64_t minimum,
										  std::string_view alias)
{
	const auto field = object.field(name, alias);
	return field ? std::optional(field->at_least(minimum)) : std::nullopt;
}

std::optional<std::string> optional_text(const Node &object, std::string_view name)
{
	const auto field = object.field(name);
	return field ? std::optional(std::string(field->text())) : std::nullopt;
}

} /* namespace vecext::api::rest */
