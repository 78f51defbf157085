/*
 * inference.h: the codecs' inference step, which turns documents into vectors.
 *
 * The only model is BM25, named "Qdrant/bm25" or "bm25" in any case. It weighs the text of a
 * point differently from that of a query. Vectors pass unchanged. So do inputs for other
 * models, which the dispatcher sends to a service (inference/embedder.h).
 *
 * Both functions throw model::Error (kWrongInput) for bad options, for a text beyond the
 * limits of vecext/bm25.h, and for an image or an object.
 */
#pragma once

#include "model/vector.h"

namespace vecext::api {

model::Vector infer_for_point(model::Vector vector);
model::Vector infer_for_query(model::Vector vector);

} /* namespace vecext::api */
