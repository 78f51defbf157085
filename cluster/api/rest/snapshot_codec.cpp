/*
 * snapshot_codec.cpp: see snapshot_codec.h.
 */
#include "api/rest/snapshot_codec.h"

#include "api/rest/encode.h"

namespace vecext::api::rest {

namespace {

std::string encode_snapshot_config(const model::CollectionConfig &config)
{
	JsonWriter out;
	write_collection_config(out, config, ConfigForm::kSnapshot);
	return out.take();
}

} /* namespace */

snapshot::Codec snapshot_codec()
{
	return {decode_snapshot_config, encode_snapshot_config, decode_snapshot_fields, decode_snapshot_payload,
			decode_logged_update};
}

} /* namespace vecext::api::rest */
