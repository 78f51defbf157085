/*
 * field_reader.h: reads the fields that model/config_fields.h lists from a message.
 *
 * Messages name their fields as the lists do, so protobuf's reflection finds them. Its cost
 * does not matter for a change of a collection. Errors are as place.h says.
 */
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "api/grpc/messages.h"
#include "api/grpc/place.h"
#include "model/config_fields.h"
#include "model/error.h"

namespace vecext::api::grpc {

/* The place of an enum's value among `count` words, of which the first has the number `first`. */
inline size_t word_place(int value, int first, size_t count, const Place &place)
{
	if (value < first || static_cast<size_t>(value - first) >= count)
		place.malformed("unknown value " + std::to_string(value));
	return static_cast<size_t>(value - first);
}

/* For enums that the wire orders as the model does. Some have an unknown value 0 before them. */
template <class Enum> Enum decode_word(int value, const Place &place)
{
	constexpr bool has_unknown = std::is_same_v<Enum, model::Memory> || std::is_same_v<Enum, model::IndexingEffort> ||
								 std::is_same_v<Enum, model::IndexingAlgorithm>;
	const int first = has_unknown ? 1 : 0;
	return static_cast<Enum>(word_place(value, first, std::size(model::Names<Enum>::list), place));
}

class FieldReader {
public:
	FieldReader(const google::protobuf::Message &message, const Place &place)
		: message_(message), values_(*message.GetReflection()), place_(place)
	{
	}

	template <class T> void operator()(const model::ConfigField &field, T &member) const
	{
		read(find(field.name()), field.bounds(model::FieldSource::kGrpc), place_.in(field.name()), member);
	}

	/* This one has an older field beside it. */
	void nullable(const model::ConfigField &, std::optional<model::MaxOptimizationThreads> &member) const
	{
		const auto &optimizers = dynamic_cast<const pb::OptimizersConfigDiff &>(message_);
		if (optimizers.max_optimization_threads().has_value())
			member.emplace().threads = optimizers.max_optimization_threads().value();
		else if (optimizers.has_max_optimization_threads())
			member.emplace();
		else if (optimizers.has_deprecated_max_optimization_threads())
			member.emplace().threads = optimizers.deprecated_max_optimization_threads();
	}

	template <class T> void nullable(const model::ConfigField &field, T &member) const { (*this)(field, member); }

	void constant(std::string_view name, std::string_view) const
	{
		demand(values_.GetEnumValue(message_, find(name)) == pb::Int8, "Unknown quantization type");
	}

	void compression(std::string_view name, uint32_t &member) const
	{
		const int value = values_.GetEnumValue(message_, find(name));
		member = model::compression_of_word(word_place(value, 0, std::size(model::kCompressionWords), place_.in(name)));
	}

private:
	using Descriptor = google::protobuf::FieldDescriptor;

	const Descriptor *find(std::string_view name) const
	{
		if (const Descriptor *field = message_.GetDescriptor()->FindFieldByName(std::string(name)))
			return field;
		throw model::internal("the message has no field " + std::string(name));
	}

	template <class T>
	void read(const Descriptor *field, const model::FieldBounds &bounds, const Place &place, T &member) const
	{
		if constexpr (std::is_same_v<T, bool>)
			member = values_.GetBool(message_, field);
		else if constexpr (std::is_enum_v<T>)
			member = decode_word<T>(enum_value(field), place);
		else if constexpr (std::is_integral_v<T>)
			member = static_cast<T>(integer(field, bounds, place));
		else if constexpr (std::is_floating_point_v<T>)
			member = static_cast<T>(number(field, bounds, place));
		else {
			const FieldReader inner(values_.GetMessage(message_, field), place);
			describe(inner, member);
		}
	}

	template <class T>
	void read(const Descriptor *field, const model::FieldBounds &bounds, const Place &place,
			  std::optional<T> &member) const
	{
		if (values_.HasField(message_, field))
			read(field, bounds, place, member.emplace());
	}

	/* Strict mode's limits by vector name. Errors name only the map. */
	template <class Limit>
	void read(const Descriptor *, const model::FieldBounds &, const Place &place,
			  std::map<std::string, Limit> &limits) const
	{
		for (const auto &[vector, message] : limits_by_vector<Limit>()) {
			const FieldReader inner(message, place);
			const auto read_limit = [&](const model::ConfigField &field, auto &member) {
				inner.read(inner.find(field.name()), field.bounds(model::FieldSource::kGrpc), place, member);
			};
			describe(read_limit, limits[vector]);
		}
	}

	template <class Limit> const auto &limits_by_vector() const
	{
		const auto &strict = dynamic_cast<const pb::StrictModeConfig &>(message_);
		if constexpr (std::is_same_v<Limit, model::StrictModeSparse>)
			return strict.sparse_config().sparse_config();
		else
			return strict.multivector_config().multivector_config();
	}

	/* The wire wraps the query encoding in a message. */
	int enum_value(const Descriptor *field) const
	{
		if (field->cpp_type() == Descriptor::CPPTYPE_ENUM)
			return values_.GetEnumValue(message_, field);
		const FieldReader inner(values_.GetMessage(message_, field), place_);
		return inner.enum_value(inner.find("setting"));
	}

	uint64_t integer(const Descriptor *field, const model::FieldBounds &bounds, const Place &place) const
	{
		const bool is_narrow = field->cpp_type() == Descriptor::CPPTYPE_UINT32;
		const uint64_t value = is_narrow ? values_.GetUInt32(message_, field) : values_.GetUInt64(message_, field);
		return bounds.most ? place.between(value, bounds.least_integer(), bounds.most_integer<uint64_t>())
						   : place.at_least(value, bounds.least_integer());
	}

	double number(const Descriptor *field, const model::FieldBounds &bounds, const Place &place) const
	{
		const bool is_narrow = field->cpp_type() == Descriptor::CPPTYPE_FLOAT;
		const double value = is_narrow ? values_.GetFloat(message_, field) : values_.GetDouble(message_, field);
		return bounds.most ? place.between(value, bounds.least, *bounds.most) : value;
	}

	const google::protobuf::Message &message_;
	const google::protobuf::Reflection &values_;
	const Place place_;
};

template <class Config> Config decode_fields(const google::protobuf::Message &message, const Place &place)
{
	Config config;
	const FieldReader reader(message, place);
	describe(reader, config);
	return config;
}

} /* namespace vecext::api::grpc */
