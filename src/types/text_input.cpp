/* text_input.cpp: see text_input.h. */
#include "types/text_input.h"

extern "C" {
#include "mb/pg_wchar.h"
}

#include "pg/error.h"

namespace vecext::types {

void raise_text_error(const Status &status, const char *text)
{
	if (status.kind() != ErrorKind::kInvalidText)
		pg::raise(status);
	ereport(ERROR, (errcode(pg::sqlstate_of(status.kind())), errmsg("%s: \"%s\"", status.message(), text),
					status.detail_text()[0] ? errdetail("%s", status.detail_text()) : 0));
	pg_unreachable();
}

void raise_if_utf8_error(const Status &status)
{
	if (status.is_ok())
		return;
	const char *message = pg_any_to_server(status.message(), static_cast<int>(strlen(status.message())), PG_UTF8);
	pg::raise(
		Status::error(status.kind(), "%s", message).detail("%s", status.detail_text()).hint("%s", status.hint_text()));
}

std::string_view utf8_of(std::string_view value)
{
	const char *converted = pg_server_to_any(value.data(), static_cast<int>(value.size()), PG_UTF8);
	return converted == value.data() ? value : converted;
}

std::string_view utf8_of(const text *value)
{
	return utf8_of({VARDATA_ANY(value), VARSIZE_ANY_EXHDR(value)});
}

} /* namespace vecext::types */
