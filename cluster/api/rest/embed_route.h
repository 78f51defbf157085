/*
 * embed_route.h: POST /inference/embed, which serves the SQL function vecext_embed().
 */
#pragma once

#include "api/rest/route.h"
#include "model/deadline.h"
#include "model/vector.h"

namespace vecext::api::rest {

using EmbedQuery =
	std::function<model::DenseVector(const std::string &model_name, std::string_view text, model::Deadline)>;

Route embed_route(EmbedQuery embed);

} /* namespace vecext::api::rest */
