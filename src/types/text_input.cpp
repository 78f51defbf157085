/* text_input.cpp: see text_input.h. */
#include "types/text_input.h"

extern "C" {
#include "catalog/namespace.h"
#include "lib/stringinfo.h"
#include "mb/pg_wchar.h"
}

#include "pg/error.h"

namespace vecext::types {

namespace {

void append_json_escape(StringInfo result, pg_wchar character)
{
	constexpr pg_wchar kFirstOfTwoUnits = 0x10000;
	if (character < kFirstOfTwoUnits)
		appendStringInfo(result, "\\u%04x", character);
	else
		appendStringInfo(result, "\\u%04x\\u%04x", 0xd800 + ((character - kFirstOfTwoUnits) >> 10),
						 0xdc00 + (character & 0x3ff));
}

} /* namespace */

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
	const char *message = escaped_for_server(status.message());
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

const char *escaped_for_server(const char *utf8)
{
	const int encoding = GetDatabaseEncoding(), size = static_cast<int>(strlen(utf8));
	const Oid conversion = encoding == PG_UTF8 ? InvalidOid : FindDefaultConversionProc(PG_UTF8, encoding);
	if (!OidIsValid(conversion))
		return pg_any_to_server(utf8, size, PG_UTF8);
	StringInfoData result;
	initStringInfo(&result);
	auto *bytes = reinterpret_cast<unsigned char *>(const_cast<char *>(utf8));
	for (int at = 0; at < size && at + pg_utf_mblen(bytes + at) <= size;) {
		unsigned char part[1024];
		const int taken = pg_do_encoding_conversion_buf(conversion, PG_UTF8, encoding, bytes + at, size - at, part,
														sizeof part, true);
		if (taken > 0)
			appendStringInfoString(&result, reinterpret_cast<char *>(part));
		else
			append_json_escape(&result, utf8_to_unicode(bytes + at));
		at += taken > 0 ? taken : pg_utf_mblen(bytes + at);
	}
	return result.data;
}

} /* namespace vecext::types */
