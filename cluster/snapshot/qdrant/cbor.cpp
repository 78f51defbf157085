/*
 * cbor.cpp: see cbor.h. It uses libcbor's streaming decoder, which allocates nothing for a length that lies.
 */
#include "snapshot/qdrant/cbor.h"

#include <cbor.h>
#include <fmt/core.h>

#include <cmath>

#include "model/json_writer.h"
#include "model/point_id.h"
#include "model/stored_json.h"
#include "snapshot/qdrant/cursor.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr int kMaxCborDepth = 256;

/* Kinds without a callback stay kInvalid. */
struct Token {
	enum Kind : uint8_t { kInvalid, kScalar, kText, kArray, kMap, kBreak };

	std::string *json; /* gets scalars and texts */
	Kind kind = kInvalid;
	std::optional<uint64_t> items{}; /* of an array or a map; unset if a break ends it */
};

void on_scalar(void *token, std::string_view json)
{
	static_cast<Token *>(token)->kind = Token::kScalar;
	static_cast<Token *>(token)->json->append(json);
}

template <class Number> void on_unsigned(void *token, Number number)
{
	on_scalar(token, std::to_string(uint64_t{number}));
}

template <class Number> void on_negative(void *token, Number number)
{
	if (uint64_t{number} >> 63 == 0)
		on_scalar(token, std::to_string(-1 - static_cast<int64_t>(number)));
}

template <class Number> void on_float(void *token, Number number)
{
	if (!std::isfinite(number))
		return;
	const std::string text = fmt::format("{}", double{number});
	on_scalar(token, text.find_first_of(".e") == std::string::npos ? text + ".0" : text);
}

void on_text(void *token, cbor_data text, size_t length)
{
	static_cast<Token *>(token)->kind = Token::kText;
	*static_cast<Token *>(token)->json += model::json_string({reinterpret_cast<const char *>(text), length});
}

void on_byte_string(void *token, cbor_data bytes, size_t length)
{
	if (length != sizeof(model::Uuid))
		return on_scalar(token, "null");
	on_scalar(token, '"' + model::to_string(load_number<model::Uuid>(reinterpret_cast<const char *>(bytes))) + '"');
}

template <Token::Kind kKind> void on_kind(void *token)
{
	static_cast<Token *>(token)->kind = kKind;
}

template <Token::Kind kKind> void on_counted(void *token, size_t items)
{
	on_kind<kKind>(token);
	static_cast<Token *>(token)->items = items;
}

cbor_callbacks token_callbacks()
{
	cbor_callbacks on = cbor_empty_callbacks;
	on.uint8 = on_unsigned, on.uint16 = on_unsigned, on.uint32 = on_unsigned, on.uint64 = on_unsigned;
	on.negint8 = on_negative, on.negint16 = on_negative, on.negint32 = on_negative, on.negint64 = on_negative;
	on.float2 = on_float, on.float4 = on_float, on.float8 = on_float;
	on.string = on_text, on.byte_string = on_byte_string;
	on.array_start = on_counted<Token::kArray>, on.indef_array_start = on_kind<Token::kArray>;
	on.map_start = on_counted<Token::kMap>, on.indef_map_start = on_kind<Token::kMap>;
	on.indef_break = on_kind<Token::kBreak>;
	on.null = [](void *token) { on_scalar(token, "null"); };
	on.boolean = [](void *token, bool value) { on_scalar(token, value ? "true" : "false"); };
	return on;
}

class Transcoder {
public:
	explicit Transcoder(std::string_view cbor) : rest_(cbor) {}

	std::optional<std::string> json() &&
	{
		return take_item(next_token(), 0) && rest_.empty() ? std::optional(std::move(json_)) : std::nullopt;
	}

private:
	Token next_token()
	{
		static const cbor_callbacks callbacks = token_callbacks();
		Token token{&json_};
		if (!rest_.empty() && !has_huge_string())
			rest_.remove_prefix(
				cbor_stream_decode(reinterpret_cast<cbor_data>(rest_.data()), rest_.size(), &callbacks, &token).read);
		return token;
	}

	/* libcbor 0.8 adds a length of 64 bits to a position without a check. No string here needs one. */
	bool has_huge_string() const { return rest_[0] == '\x5b' || rest_[0] == '\x7b'; }

	bool take_item(const Token &token, int depth)
	{
		if (token.kind != Token::kArray && token.kind != Token::kMap)
			return token.kind == Token::kScalar || token.kind == Token::kText;
		json_ += token.kind == Token::kMap ? '{' : '[';
		for (uint64_t i = 0; i != token.items; i++) {
			const Token item = next_token();
			if (item.kind == Token::kBreak && !token.items)
				break;
			if (depth == kMaxCborDepth ||
				!(token.kind == Token::kMap ? take_member(item, depth) : take_item(item, depth + 1)))
				return false;
			json_ += ',';
		}
		if (json_.back() == ',')
			json_.pop_back();
		json_ += token.kind == Token::kMap ? '}' : ']';
		return true;
	}

	bool take_member(const Token &key, int depth)
	{
		json_ += ':';
		return key.kind == Token::kText && take_item(next_token(), depth + 1);
	}

	std::string_view rest_;
	std::string json_;
};

} /* namespace */

std::optional<std::string> json_of_cbor(std::string_view cbor)
{
	return Transcoder(cbor).json();
}

} /* namespace vecext::snapshot::qdrant */
