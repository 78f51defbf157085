/*
 * embedding.h: has a request's texts embedded before its collection gets it.
 *
 * A call of the service may cost money. So the names of vectors and strict mode's limits on batches
 * are checked first. No lock and no connection to PostgreSQL is held meanwhile.
 */
#pragma once

#include "collection/collection.h"
#include "inference/embedder.h"

namespace vecext::dispatch {

/* Throws unless all new vectors fit, so that no batch is half written. */
void embed_updates(inference::Embedder &embedder, collection::Collection &target,
				   std::vector<model::UpdateOperation> *operations, const model::UpdateParams &params);

/* Returns an outcome without points for each query. With kFailQuery, a query whose input is refused gets
 * its error there, and leaves the batch. `params` keeps only the time that is left. */
std::vector<model::QueryOutcome> embed_queries(inference::Embedder &embedder, collection::Collection &target,
											   model::QueryBatch *batch, model::ReadParams *params);

} /* namespace vecext::dispatch */
