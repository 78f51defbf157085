/*
 * snapshot_codec.h: the JSON inside snapshots, read and written with the REST API's own codecs.
 */
#pragma once

#include "snapshot/codec.h"

namespace vecext::api::rest {

snapshot::Codec snapshot_codec();

/* decode_snapshot.cpp; they are as snapshot::Codec describes. */
snapshot::CollectionSettings decode_snapshot_config(const std::string &json);
snapshot::PayloadFields decode_snapshot_fields(const std::string &json);
model::Payload decode_snapshot_payload(const std::string &json);
std::optional<model::UpdateOperation> decode_logged_update(const std::string &json);

} /* namespace vecext::api::rest */
