/*
 * field_reader.h: reads the fields that model/config_fields.h lists from a JSON object.
 *
 * An absent or null field leaves its member as it is. Errors are as json_reader.h says.
 */
#pragma once

#include "api/rest/json_reader.h"
#include "model/config_fields.h"

namespace vecext::api::rest {

template <class Enum> Enum decode_word(const Node &node)
{
	return static_cast<Enum>(node.word_among(model::Names<Enum>::list));
}

class FieldReader {
public:
	explicit FieldReader(const Node &object) : object_(object) {}

	template <class T> void operator()(const model::ConfigField &field, T &member) const
	{
		if (const auto node = object_.field(field.name(), field.alias()))
			read(*node, node->body().is_of_snapshot ? field.widest_bounds() : field.bounds(model::FieldSource::kRest),
				 member);
	}

	template <class T> void nullable(const model::ConfigField &field, T &member) const { (*this)(field, member); }

	void constant(std::string_view name, std::string_view word) const { object_.required(name).word({word}); }

	void compression(std::string_view name, uint32_t &member) const
	{
		member = model::compression_of_word(object_.required(name).word_among(model::kCompressionWords));
	}

	/* The first kind of the list that the object has counts. */
	template <class T> void alternative(std::string_view name, model::QuantizationConfig &config)
	{
		if (const auto node = object_.field(name); node && !has_alternative_) {
			has_alternative_ = true;
			read(*node, {}, config.emplace<T>());
		}
	}

	template <class T> static void read(const Node &node, const model::FieldBounds &bounds, T &member)
	{
		if constexpr (std::is_same_v<T, bool>)
			member = node.boolean();
		else if constexpr (std::is_enum_v<T>)
			member = decode_word<T>(node);
		else if constexpr (std::is_same_v<T, std::string>)
			member = node.text();
		else if constexpr (std::is_integral_v<T>)
			member = static_cast<T>(integer(node, bounds.least_integer(), bounds.most_integer<T>()));
		else if constexpr (std::is_floating_point_v<T>)
			member = static_cast<T>(bounds.most ? node.number_between(bounds.least, *bounds.most) : node.number());
		else {
			FieldReader inner(node);
			describe(inner, member);
			if (std::is_same_v<T, model::QuantizationConfig> && !inner.has_alternative_)
				node.malformed("data did not match any variant of untagged enum QuantizationConfig");
		}
	}

protected:
	const Node &object_;

private:
	template <class T> static void read(const Node &node, const model::FieldBounds &bounds, std::optional<T> &member)
	{
		read(node, bounds, member.emplace());
	}

	static void read(const Node &node, const model::FieldBounds &, model::MaxOptimizationThreads &member)
	{
		if (node.is_string())
			node.word({"auto"});
		else
			member.threads = node.unsigned_integer();
	}

	/* Strict mode's limits by vector name. Each has one field and allows no other. */
	template <class Limit>
	static void read(const Node &node, const model::FieldBounds &, std::map<std::string, Limit> &limits)
	{
		for (const auto &[vector, value] : node.object()) {
			const Node limit = node.member(value, vector);
			const auto read_only_field = [&limit](const model::ConfigField &field, auto &member) {
				refuse_others(limit, field.name());
				member.reset();
				FieldReader{limit}(field, member);
			};
			describe(read_only_field, limits[std::string(vector)]);
		}
	}

	static void refuse_others(const Node &node, std::string_view known)
	{
		for (const auto &[key, value] : node.object())
			if (key != known)
				node.malformed("unknown field `" + std::string(key) + "`, expected `" + std::string(known) + "`");
	}

	static uint64_t integer(const Node &node, uint64_t least, uint64_t most)
	{
		return most == UINT64_MAX ? node.at_least(least) : node.between(least, most);
	}

	bool has_alternative_ = false;
};

template <class Config> Config decode_fields(const Node &node)
{
	Config config;
	FieldReader::read(node, {}, config);
	return config;
}

} /* namespace vecext::api::rest */
