/*
 * query_error.cpp: see query_error.h.
 */
#include "collection/query/query_error.h"

namespace vecext::collection::queries {

model::QueryOutcome outcome_of(const std::function<std::vector<model::ScoredPoint>()> &query)
{
	using model::QueryError;
	try {
		return {query()};
	} catch (const MissingPoint &missing) {
		return {{}, QueryError{QueryError::kPointNotFound, model::bare_text(missing), missing.id()}};
	} catch (const model::Error &error) {
		switch (error.kind()) {
		case model::ErrorKind::kNotFound:
			return {{}, QueryError{QueryError::kNotFound, model::bare_text(error)}};
		case model::ErrorKind::kWrongInput:
		case model::ErrorKind::kBadRequest:
			return {{}, QueryError{QueryError::kBadRequest, model::bare_text(error)}};
		case model::ErrorKind::kUnsupported:
			return {{}, QueryError{QueryError::kOther, model::bare_text(error)}};
		default:
			throw;
		}
	}
}

} /* namespace vecext::collection::queries */
