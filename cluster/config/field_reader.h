/*
 * field_reader.h: reads the fields that model/config_fields.h lists from a section of the settings.
 *
 * Errors and absent keys are as reader.h says.
 */
#pragma once

#include "config/reader.h"
#include "model/config_fields.h"

namespace vecext::config {

class FieldReader {
public:
	FieldReader(Layers &layers, std::string section) : layers_(layers), reader_(layers), section_(std::move(section)) {}

	template <class T> void operator()(const model::ConfigField &field, T &member) const
	{
		for (const std::string_view name : {field.name(), field.alias()})
			if (field.is_setting() && !name.empty())
				read(key(name), field.bounds(model::FieldSource::kSettings), member);
	}

	/* Defaults cannot name the vectors of a collection. */
	template <class T> void operator()(const model::ConfigField &, std::optional<std::map<std::string, T>> &) const {}

	template <class T> void nullable(const model::ConfigField &field, T &member) const { (*this)(field, member); }

	void constant(std::string_view name, std::string_view word) const { reader_.word_place(key(name), {&word, 1}); }

	void compression(std::string_view name, uint32_t &member) const
	{
		if (const auto place = reader_.word_place(key(name), model::kCompressionWords))
			member = model::compression_of_word(*place);
	}

	/* The last kind of the list that the section has counts. */
	template <class T> void alternative(std::string_view name, model::QuantizationConfig &config)
	{
		if (!layers_.has_section(key(name)))
			return;
		has_alternative_ = true;
		const FieldReader inner(layers_, key(name));
		describe(inner, config.emplace<T>());
	}

	bool has_alternative() const { return has_alternative_; }

private:
	std::string key(std::string_view name) const { return section_ + "." + std::string(name); }

	template <class T> void read(const std::string &key, const model::FieldBounds &bounds, T &member) const
	{
		if constexpr (std::is_same_v<T, bool>)
			reader_.read(key, member);
		else if constexpr (std::is_integral_v<T>)
			reader_.read(key, member, bounds.least_integer(), bounds.most_integer<T>());
		else if constexpr (std::is_floating_point_v<T>) {
			double number = member;
			reader_.read(key, number, bounds.least, bounds.most.value_or(std::numeric_limits<T>::max()));
			member = static_cast<T>(number);
		} else if (const auto place = reader_.word_place(key, model::Names<T>::list))
			member = static_cast<T>(*place);
	}

	template <class T>
	void read(const std::string &key, const model::FieldBounds &bounds, std::optional<T> &member) const
	{
		if (const Value *value = layers_.find(key); value && value->is_unset())
			member.reset();
		else if (value)
			read(key, bounds, member.emplace());
	}

	Layers &layers_;
	const Reader reader_;
	const std::string section_;
	bool has_alternative_ = false;
};

template <class Config> void read_fields(Layers &layers, const std::string &section, Config &config)
{
	const FieldReader reader(layers, section);
	describe(reader, config);
}

} /* namespace vecext::config */
