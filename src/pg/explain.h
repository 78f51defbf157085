/*
 * explain.h: adds to what EXPLAIN says of a whole query. PostgreSQL has no hook for that before 18.
 */
#pragma once

#include <string_view>

#include "pg/compat.h"

namespace vecext::pg {

/* Adds a property to the query that was printed last, by taking back the end of its group. */
inline void add_to_explained_query(const char *name, const char *value, ExplainState *es)
{
	const std::string_view printed(es->str->data, es->str->len);
	if (es->format == EXPLAIN_FORMAT_JSON || es->format == EXPLAIN_FORMAT_XML) {
		const bool is_xml = es->format == EXPLAIN_FORMAT_XML;
		if (!printed.ends_with(is_xml ? "</Query>\n" : " }"))
			return; /* another extension has printed something else */
		es->str->len = static_cast<int>(printed.rfind('\n', printed.size() - 2)) + is_xml;
		es->str->data[es->str->len] = '\0';
	}
	if (es->format == EXPLAIN_FORMAT_JSON || es->format == EXPLAIN_FORMAT_YAML)
		es->grouping_stack = lcons_int(1, es->grouping_stack); /* the group has members */
	es->indent += es->format != EXPLAIN_FORMAT_TEXT;
	ExplainPropertyText(name, value, es);
	ExplainCloseGroup("Query", nullptr, true, es);
}

} /* namespace vecext::pg */
