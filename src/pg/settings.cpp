/*
 * settings.cpp: see settings.h.
 *
 * The last bits of a float distance depend on the instruction set, and the SQL functions are IMMUTABLE.
 * So distances have a setting of their own, which ordinary users cannot change.
 */
#include <algorithm>
#include <span>
#include <string_view>
#include <type_traits>

#include "pg/compat.h"

extern "C" {
#include "utils/guc_tables.h"

int GetNumConfigOptions(void); /* only in PostgreSQL 15 */
}

#include "pg/settings.h"
#include "pg/storage/shortcuts.h"
#include "vecext/mixed_kernels.h"

namespace vecext::pg {

namespace {

constexpr int kAuto = -1;

int simd_setting = kAuto;
int distance_simd_setting = kAuto;

const config_enum_entry simd_choices[] = {
	{"auto", kAuto, false},
	{"portable", static_cast<int>(InstructionSet::kPortable), false},
	{"avx2", static_cast<int>(InstructionSet::kAvx2), false},
	{"avx512", static_cast<int>(InstructionSet::kAvx512), false},
	{"neon", static_cast<int>(InstructionSet::kNeon), false},
	{"neon_dot", static_cast<int>(InstructionSet::kNeonDot), false},
	{nullptr, 0, false},
};

InstructionSet chosen_set(int setting)
{
	return setting == kAuto ? best_instruction_set() : static_cast<InstructionSet>(setting);
}

bool check_simd(int *value, void **, GucSource)
{
	if (kernels_for(chosen_set(*value)) != nullptr)
		return true;
	GUC_check_errdetail("This server's CPU or this build of vecext does not have the instruction set.");
	return false;
}

void assign_simd(int value, void *)
{
	select_mixed_kernels(chosen_set(value), chosen_set(distance_simd_setting));
}

void assign_distance_simd(int value, void *)
{
	select_mixed_kernels(chosen_set(simd_setting), chosen_set(value));
}

/* "auto" is shown as what it chose. */
const char *show_simd()
{
	return kernels().name;
}

const char *show_distance_simd()
{
	return kernels_for(chosen_set(distance_simd_setting))->name;
}

constexpr const char *kInterimName = "~";

/* Empty from PostgreSQL 16 on, which has a hash table. Its function takes an argument. */
template <class List> std::span<config_generic *> sorted_settings(List list)
{
	if constexpr (std::is_invocable_v<List>)
		return {list(), static_cast<size_t>(GetNumConfigOptions())};
	else
		return {};
}

/* Where a name is or would be, in the order of guc_name_compare(). */
auto place_of_setting(std::span<config_generic *> settings, const char *name)
{
	const auto is_before = [](const char *a, const char *b) {
		const auto folded = [](char c) { return static_cast<char>(pg_ascii_tolower(c)); };
		return std::ranges::lexicographical_compare(std::string_view(a), std::string_view(b), {}, folded, folded);
	};
	return std::ranges::lower_bound(settings, name, is_before, &config_generic::name);
}

/* PostgreSQL 15 does not declare find_option(). A call that depends on `Name` compiles there too. */
template <class List, class Name> const config_generic *find_setting(List list, Name name)
{
	if constexpr (std::is_invocable_v<List>)
		return *place_of_setting(sorted_settings(list), name);
	else
		return find_option(name, false, false, ERROR);
}

} /* namespace */

bool is_set_explicitly(const char *name)
{
	return find_setting(get_guc_variables, name)->source != PGC_S_DEFAULT;
}

bool was_off_in_outer_level(const char *name)
{
	for (const GucStack *change = find_setting(get_guc_variables, name)->stack; change; change = change->prev)
		if (change->nest_level > 1 && !change->prior.val.boolval)
			return true;
	return false;
}

/* A placeholder must pass its value on, and is replaced without a sort. */
const char *interim_setting_name(const char *name)
{
	const std::span settings = sorted_settings(get_guc_variables);
	const auto place = place_of_setting(settings, name);
	return place == settings.end() || pg_strcasecmp((*place)->name, name) == 0 ? name : kInterimName;
}

void rename_interim_setting(const char *name)
{
	const std::span settings = sorted_settings(get_guc_variables);
	const auto place = place_of_setting(settings, name), interim = place_of_setting(settings, kInterimName);
	(*interim)->name = name;
	std::rotate(place, interim, interim + 1);
}

void define_settings()
{
	define_setting(DefineCustomEnumVariable, "vecext.distance_simd", "Instruction set of float distances.",
				   "Their last bits depend on it. Servers that store or index distances need the same one.",
				   &distance_simd_setting, kAuto, simd_choices, PGC_SUSET, 0, check_simd, assign_distance_simd,
				   show_distance_simd);
	define_setting(DefineCustomEnumVariable, "vecext.simd", "Instruction set of all kernels but float distances.",
				   "\"auto\" takes the best one that the CPU has; the setting shows the one in use.", &simd_setting,
				   kAuto, simd_choices, PGC_USERSET, 0, check_simd, assign_simd, show_simd);
	define_setting(DefineCustomBoolVariable, "vecext.storage_shortcuts",
				   "Lets vecext use the internals of PostgreSQL's storage.",
				   "Without them it gives the same answers more slowly.", &storage_shortcuts, true, PGC_SUSET,
				   GUC_EXPLAIN, nullptr, nullptr, nullptr);
}

} /* namespace vecext::pg */
