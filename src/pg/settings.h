/*
 * settings.h: settings (GUCs) of the library as a whole.
 *
 * Settings of one part (hnsw.*, ivfflat.*) are defined by that part.
 */
#pragma once

namespace vecext::pg {

/* Defines vecext.simd, vecext.distance_simd and vecext.storage_shortcuts. Called once, from _PG_init. */
void define_settings();

/* Whether anybody has set a defined setting, even to its default value. */
bool is_set_explicitly(const char *name);

/* Whether a Boolean setting was off when one of the open savepoints or functions changed it. */
bool was_off_in_outer_level(const char *name);

/* The two steps of define_setting(). The first returns `name` itself if no second one is needed. */
const char *interim_setting_name(const char *name);
void rename_interim_setting(const char *name);

/* `define` is DefineCustomIntVariable() or the like, and `name` a literal.
 *
 * PostgreSQL 15 sorts all settings after each definition unless they are in order. That would take a tenth of a short
 * session. So a setting first gets a name that sorts last. */
void define_setting(auto define, const char *name, auto... arguments)
{
	const char *interim = interim_setting_name(name);
	define(interim, arguments...);
	if (interim != name)
		rename_interim_setting(name);
}

} /* namespace vecext::pg */
