/*
 * config_field.h: what config_fields.h can say about one field: its names and its bounds.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace vecext::model {

/* Where a configuration is read from. The node's settings hold the defaults of collections. */
enum class FieldSource : uint8_t { kRest, kGrpc, kSettings };

/* Inclusive. Integer bounds are small, so a double holds them exactly. */
struct FieldBounds {
	double least = 0;
	std::optional<double> most = std::nullopt; /* a floating-point field has both bounds or none */

	constexpr uint64_t least_integer() const { return static_cast<uint64_t>(least); }

	template <class Integer> constexpr uint64_t most_integer() const
	{
		return most ? static_cast<uint64_t>(*most) : std::numeric_limits<Integer>::max();
	}
};

/* A plain name is a field without bounds. Writers take any field as its name. */
class ConfigField {
public:
	constexpr ConfigField(const char *name, FieldBounds bounds = {}) : name_(name), bounds_{bounds, bounds, bounds} {}
	constexpr operator std::string_view() const { return name_; }

	/* Other bounds for one source. */
	constexpr ConfigField &but(FieldSource source, FieldBounds bounds)
	{
		bounds_[static_cast<size_t>(source)] = bounds;
		return *this;
	}

	/* A second name in JSON and in the settings. */
	constexpr ConfigField &also(std::string_view alias)
	{
		alias_ = alias;
		return *this;
	}

	/* The settings have no key for it. */
	constexpr ConfigField &api_only()
	{
		is_setting_ = false;
		return *this;
	}

	constexpr std::string_view name() const { return name_; }
	constexpr std::string_view alias() const { return alias_; } /* "" for none */
	constexpr FieldBounds bounds(FieldSource source) const { return bounds_[static_cast<size_t>(source)]; }
	/* What any source allows, and so what a collection may have. */
	constexpr FieldBounds widest_bounds() const
	{
		FieldBounds widest = bounds_[0];
		for (const FieldBounds &bounds : bounds_) {
			widest.least = std::min(widest.least, bounds.least);
			widest.most = widest.most && bounds.most ? std::max(widest.most, bounds.most) : std::nullopt;
		}
		return widest;
	}
	constexpr bool is_setting() const { return is_setting_; }

private:
	std::string_view name_, alias_;
	FieldBounds bounds_[3];
	bool is_setting_ = true;
};

constexpr ConfigField field_from(const char *name, double least)
{
	return {name, {least}};
}

constexpr ConfigField field_between(const char *name, double least, double most)
{
	return {name, {least, most}};
}

} /* namespace vecext::model */
