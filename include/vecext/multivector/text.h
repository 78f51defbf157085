/*
 * text.h: the text form of a multivector, such as [[1,2],[3,4]].
 *
 * Each row is read as vecext/dense_text.h describes, and errors have the same form.
 */
#pragma once

#include "vecext/multivector/rows.h"

namespace vecext::multivector {

/* How many elements parse_rows() may write for this zero-terminated text. */
size_t room_for_text(const char *text) noexcept;

/* Both return a view of `elements`, whose content is undefined after an error. */
Result<RowsView> parse_rows(const char *text, float *elements) noexcept;
Result<RowsView> parse_rows(const char *text, uint16_t *elements) noexcept;

} /* namespace vecext::multivector */
