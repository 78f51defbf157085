/*
 * payload.h: payloads and what is selected of them.
 *
 * A payload is JSON text that the codec has checked and that PostgreSQL's jsonb
 * keeps without loss (bounded exponents, floats in a form that stays a float).
 * It travels through the sidecar as text and is not parsed again. For U+0000 see
 * postgres/nul_escape.h.
 */
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace vecext::model {

using JsonText = std::string;
using Payload = JsonText; /* always an object */

struct PayloadSelection {
	enum Kind : uint8_t { kNone, kAll, kInclude, kExclude };

	Kind kind = kNone;
	std::vector<std::string> paths; /* of kInclude, kExclude; checked against the path grammar */
};

struct VectorSelection {
	enum Kind : uint8_t { kNone, kAll, kNamed };

	Kind kind = kNone;
	std::vector<std::string> names; /* of kNamed */
};

} /* namespace vecext::model */
