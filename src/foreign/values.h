/*
 * values.h: columns and values as parts of the messages in vecext/row_format.h.
 *
 * Results are allocated in the current memory context.
 */
#pragma once

#include "foreign/ids.h"

namespace vecext::foreign {

struct Message {
	StringInfo text = makeStringInfo();

	void append(const char *bytes, size_t size) const { appendBinaryStringInfo(text, bytes, static_cast<int>(size)); }
	void append(std::string_view bytes) const { append(bytes.data(), bytes.size()); }
	template <class Number> void number(Number value) const { rows::put_number(*this, static_cast<uint64_t>(value)); }
	void field(rows::Field bytes) const { rows::put_field(*this, bytes); }
	std::string_view bytes() const { return {text->data, static_cast<size_t>(text->len)}; }
};

std::string_view to_utf8(std::string_view text);
char *from_utf8(std::string_view text);
Datum parse_json(std::string_view utf8);

Datum bytea_of(std::string_view bytes);
std::string_view bytes_of(Datum varlena);

/* The name of a type whose values a tree may have, or null. */
const char *listed_type(Oid type);

/* The name and the type by which a server knows it. */
std::string_view column_name(Form_pg_attribute column);
const char *column_type(Form_pg_attribute column);
void put_column(const Message &out, Form_pg_attribute column);

/* PostgreSQL's own binary form of a text would have the client's encoding. */
rows::Field encode_value(Oid type, Datum value, bool is_null);

/* A value of a listed type, with its name. */
void put_listed_value(const Message &out, Oid type, NullableDatum value, ValueForm form);

struct ValueDecoder {
	explicit ValueDecoder(Form_pg_attribute column);
	ValueDecoder(Oid value_type, bool holds_id);
	Datum decode(std::string_view bytes);

	AttrNumber attribute = 0;
	Oid type, parameter = InvalidOid;
	int32 modifier = -1;
	bool is_id;
	FmgrInfo receive{};
};

/* The numbers of a table's columns that are not the point's own data; 0 for one that it lacks. */
struct SpecialColumns {
	explicit SpecialColumns(TupleDesc table);

	AttrNumber id = 0, version = 0, key = 0;
};

} /* namespace vecext::foreign */
