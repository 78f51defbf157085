/*
 * stored_json.cpp: see stored_json.h.
 *
 * A Writer and a Reader of what config_fields.h describes.
 */
#include "model/stored_json.h"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include "model/config_fields.h"
#include "model/error.h"
#include "model/json_writer.h"

namespace vecext::model {

namespace {

using simdjson::dom::element;

/* A turbo4 vector with the full range is stored as turbo8 with this mark. Version 0.2.0 then gives it the same
 * column. */
constexpr char kTurbo4Mark[] = "is_turbo4";
constexpr char kListsMark[] = "has_lists";

/* ---- writing ---- */

class Writer {
public:
	template <class T> void operator()(std::string_view name, T &value)
	{
		out.name(name);
		write(value);
	}

	template <class T> void operator()(std::string_view name, std::optional<T> &value)
	{
		if (value)
			(*this)(name, *value);
	}

	template <class T> void alternative(std::string_view name, QuantizationConfig &config)
	{
		if (T *value = std::get_if<T>(&config))
			(*this)(name, *value);
	}

	template <class T> void nullable(std::string_view name, std::optional<T> &value) { (*this)(name, value); }
	void constant(std::string_view, std::string_view) {}
	void compression(std::string_view name, uint32_t &value) { (*this)(name, value); }
	void multivector(std::optional<MultiVectorComparator> &value) { (*this)("multivector", value); }

	void texts(std::string_view name, Metadata &metadata)
	{
		out.begin_object(name);
		for (auto &[field, text] : metadata)
			out.raw(field, text);
		out.end_object();
	}

	void stopwords(std::string_view name, std::optional<Stopwords> &value)
	{
		if (value && value->single_language && !value->languages.empty())
			(*this)(name, value->languages[0]);
		else
			(*this)(name, value);
	}

	void stemmer(std::string_view name, std::optional<Stemmer> &value)
	{
		if (!value)
			return;
		std::string type = value->none ? "none" : "snowball";
		out.begin_object(name);
		(*this)("type", type);
		if (!value->none)
			(*this)("language", value->language);
		out.end_object();
	}

	void scoring(std::string_view name, bool value)
	{
		if (value)
			out.raw(name, R"({"type":"bm25"})");
	}

	template <class T> void write(T &value)
	{
		if constexpr (std::is_same_v<T, bool>)
			out.boolean(value);
		else if constexpr (std::is_enum_v<T>)
			out.text(word_of(value));
		else if constexpr (std::is_integral_v<T>)
			out.raw(std::to_string(value));
		else if constexpr (std::is_floating_point_v<T>)
			write_real(value);
		else if constexpr (std::is_same_v<T, std::string>)
			out.text(value);
		else {
			out.begin_object();
			describe(*this, value);
			out.end_object();
		}
	}

	template <class T> void write(std::map<std::string, T> &map)
	{
		out.begin_object();
		for (auto &[name, value] : map)
			(*this)(name, value);
		out.end_object();
	}

	void write(VectorParams params)
	{
		out.begin_object();
		if (params.has_full_range) {
			params.datatype = Datatype::kTurbo8;
			(*this)(kTurbo4Mark, params.has_full_range);
		}
		if (params.has_lists)
			(*this)(kListsMark, params.has_lists);
		describe(*this, params);
		out.end_object();
	}

	void write(std::vector<std::string> &list)
	{
		out.begin_array();
		for (std::string &item : list)
			out.text(item);
		out.end_array();
	}

	JsonWriter out{JsonEscapes::kNumeric};

private:
	/* The parser takes digits alone for an integer, which has 64 bits and no negative zero. jsonb
	 * would turn an exponent into such digits, but it keeps ".0". */
	void write_real(double value)
	{
		if (std::abs(value) < 0x1p63)
			return out.raw(json_number(value == 0 ? 0 : value));
		char text[std::numeric_limits<double>::max_exponent10 + 8];
		out.raw({text, std::to_chars(text, text + sizeof(text), value, std::chars_format::fixed, 1).ptr});
	}
};

/* ---- reading ---- */

class Reader {
public:
	explicit Reader(element object) : object_(object) {}

	template <class T> void operator()(std::string_view name, T &value)
	{
		if (element found; find(name, &found))
			read(found, value);
	}

	template <class T> void operator()(std::string_view name, std::optional<T> &value)
	{
		value.reset();
		if (element found; find(name, &found))
			read(found, value.emplace());
	}

	template <class T> void alternative(std::string_view name, QuantizationConfig &config)
	{
		if (element found; find(name, &found))
			read(found, config.emplace<T>());
	}

	template <class T> void nullable(std::string_view name, std::optional<T> &value) { (*this)(name, value); }
	void constant(std::string_view, std::string_view) {}
	void compression(std::string_view name, uint32_t &value) { (*this)(name, value); }
	void multivector(std::optional<MultiVectorComparator> &value) { (*this)("multivector", value); }

	void texts(std::string_view name, Metadata &metadata)
	{
		element found;
		if (!find(name, &found))
			return;
		const simdjson::dom::object fields = found.get_object();
		for (const auto field : fields)
			metadata[std::string(field.key)] = simdjson::to_string(field.value);
	}

	void stopwords(std::string_view name, std::optional<Stopwords> &value)
	{
		element found;
		if (!find(name, &found))
			return;
		value.emplace();
		value->single_language = found.is_string();
		if (value->single_language)
			read(found, value->languages.emplace_back());
		else
			read(found, *value);
	}

	void stemmer(std::string_view name, std::optional<Stemmer> &value)
	{
		element found;
		if (!find(name, &found))
			return;
		value.emplace();
		std::string type;
		Reader inner(found);
		inner("type", type);
		inner("language", value->language);
		value->none = type == "none";
	}

	void scoring(std::string_view name, bool &value)
	{
		element found;
		value = find(name, &found);
	}

private:
	bool find(std::string_view name, element *found) const
	{
		return object_[name].get(*found) == simdjson::SUCCESS && !found->is_null();
	}

	void read(element from, VectorParams &params)
	{
		read<VectorParams>(from, params);
		Reader{from}(kListsMark, params.has_lists);
		if (params.datatype == Datatype::kTurbo8)
			Reader{from}(kTurbo4Mark, params.has_full_range);
		if (params.has_full_range)
			params.datatype = Datatype::kTurbo4;
	}

	template <class T> void read(element from, T &value)
	{
		if constexpr (std::is_same_v<T, bool>)
			value = bool(from.get_bool());
		else if constexpr (std::is_enum_v<T>)
			value = read_enum<T>(std::string_view(from.get_string()));
		else if constexpr (std::is_integral_v<T>)
			value = static_cast<T>(uint64_t(from.get_uint64()));
		else if constexpr (std::is_floating_point_v<T>)
			value = read_real<T>(from.get_double());
		else if constexpr (std::is_same_v<T, std::string>)
			value = std::string_view(from.get_string());
		else {
			Reader inner(from);
			describe(inner, value);
		}
	}

	template <class T> void read(element from, std::map<std::string, T> &map)
	{
		map.clear();
		const simdjson::dom::object fields = from.get_object();
		for (const auto field : fields)
			read(field.value, map[std::string(field.key)]);
	}

	void read(element from, std::vector<std::string> &list)
	{
		const simdjson::dom::array items = from.get_array();
		for (const element item : items)
			read(item, list.emplace_back());
	}

	template <class T> static T read_real(double value)
	{
		if (std::abs(value) > std::numeric_limits<T>::max())
			throw simdjson::simdjson_error(simdjson::NUMBER_OUT_OF_RANGE);
		return static_cast<T>(value);
	}

	template <class E> static E read_enum(std::string_view name)
	{
		for (size_t i = 0; i < std::size(Names<E>::list); i++)
			if (Names<E>::list[i] == name)
				return static_cast<E>(i);
		throw internal("the catalog has an unknown word: " + std::string(name));
	}

	element object_;
};

template <class T> std::string written(T value)
{
	Writer writer;
	writer.write(value);
	return writer.out.take();
}

template <class Integer> bool is_integer_beyond(std::string_view token)
{
	Integer value = 0;
	const auto parsed = std::from_chars(token.data(), token.data() + token.size(), value);
	return parsed.ec == std::errc::result_out_of_range && parsed.ptr == token.data() + token.size();
}

/* Version 0.1.0 wrote 1e30, which jsonb returns as an integer that is too long for the parser. This
 * appends ".0" to every such integer. */
std::string with_long_integers_as_reals(std::string_view json)
{
	std::string result;
	for (bool in_string = false; !json.empty();) {
		size_t length = json[0] == '\\' ? 2 : 1;
		if (json[0] == '"')
			in_string = !in_string;
		else if (!in_string)
			length = std::max(length, json.find_first_not_of("0123456789+-.eE"));
		const std::string_view token = json.substr(0, length);
		result += token;
		if (token[0] == '-' ? is_integer_beyond<int64_t>(token) : is_integer_beyond<uint64_t>(token))
			result += ".0";
		json.remove_prefix(token.size());
	}
	return result;
}

template <class T> T read_whole(std::string_view json)
{
	T value;
	try {
		simdjson::dom::parser parser;
		element root;
		if (parser.parse(json.data(), json.size()).get(root) != simdjson::SUCCESS)
			root = parser.parse(with_long_integers_as_reals(json)).value();
		Reader reader(root);
		describe(reader, value);
	} catch (const simdjson::simdjson_error &error) {
		throw internal(std::string("the catalog cannot be read: ") + error.what());
	}
	return value;
}

} /* namespace */

std::string to_stored_json(const CollectionConfig &config)
{
	return written(config);
}

CollectionConfig collection_config_from(std::string_view json)
{
	return read_whole<CollectionConfig>(json);
}

std::string to_stored_json(const PayloadFieldSchema &schema)
{
	if (schema.has_params)
		return written(schema);
	return written(schema.type);
}

PayloadFieldSchema payload_field_schema_from(std::string_view json)
{
	if (json.empty() || json[0] == '{') {
		auto schema = read_whole<PayloadFieldSchema>(json);
		schema.has_params = true;
		return schema;
	}
	return read_whole<PayloadFieldSchema>("{\"type\":" + std::string(json) + "}");
}

std::string to_stored_json(const QuotaConfig &config)
{
	return written(config);
}

QuotaConfig quota_config_from(std::string_view json)
{
	return read_whole<QuotaConfig>(json);
}

} /* namespace vecext::model */
