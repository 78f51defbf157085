/*
 * codec.h: the JSON in a snapshot has the forms of the REST API. So api/rest reads and writes it, and
 * this layer gets its functions. They may be called from any thread, and throw model::Error.
 */
#pragma once

#include <map>
#include <string>

#include "model/collection_config.h"
#include "model/update.h"

namespace vecext::snapshot {

struct CollectionSettings {
	model::CreateCollection request;
	model::CollectionParamsDiff params; /* those that a request to create cannot set */
};

using PayloadFields = std::map<std::string, model::PayloadFieldSchema>;

struct Codec {
	CollectionSettings (*decode_config)(const std::string &json);
	std::string (*encode_config)(const model::CollectionConfig &config);
	PayloadFields (*decode_fields)(const std::string &json);
	model::Payload (*decode_payload)(const std::string &json);
	/* An entry of the update log. Unset for a change of indexes or vector names, which the
	 * configuration already has. Deleting a name deletes its vectors by an empty filter. The operations
	 * of shard transfers throw kUnsupported. */
	std::optional<model::UpdateOperation> (*decode_update)(const std::string &json);
};

} /* namespace vecext::snapshot */
