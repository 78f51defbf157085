/*
 * text_chunks.cpp: the SQL function vecext_text_chunks(text, size, overlap).
 */
#include <new>

#include "pg/compat.h"

extern "C" {
#include "funcapi.h"
#include "mb/pg_wchar.h"
#include "utils/builtins.h"
}

#include "pg/error.h"
#include "types/text_input.h"
#include "vecext/text_chunks.h"

namespace vecext::types {

VECEXT_FUNCTION(vecext_text_chunks)
{
	if (SRF_IS_FIRSTCALL()) {
		const int32 size = PG_GETARG_INT32(1), overlap = PG_GETARG_INT32(2);
		if (size < 1)
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("size must be positive, not %d", size)));
		if (overlap < 0 || overlap > size / 2)
			ereport(ERROR,
					(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					 errmsg("overlap must be from 0 to %d, which is half of the size, not %d", size / 2, overlap)));
		FuncCallContext *first = SRF_FIRSTCALL_INIT();
		MemoryContext before = MemoryContextSwitchTo(first->multi_call_memory_ctx);
		first->user_fctx = new (palloc(sizeof(TextChunks))) TextChunks(utf8_of(PG_GETARG_TEXT_PP(0)), size, overlap);
		MemoryContextSwitchTo(before);
	}
	FuncCallContext *call = SRF_PERCALL_SETUP();
	const std::string_view chunk = static_cast<TextChunks *>(call->user_fctx)->next();
	if (chunk.empty())
		SRF_RETURN_DONE(call);
	const char *utf8 = pnstrdup(chunk.data(), chunk.size());
	SRF_RETURN_NEXT(call, CStringGetTextDatum(pg_any_to_server(utf8, static_cast<int>(chunk.size()), PG_UTF8)));
}

} /* namespace vecext::types */
