/*
 * metadata_change.h: every change of metadata as a value, and the one function that applies it.
 *
 * Applying a change does no I/O: it checks the change and edits a state. A single node then
 * makes its tables follow at once (TableOfContent::apply). A cluster commits the new state,
 * and each peer follows it (reconciler.h).
 */
#pragma once

#include <functional>
#include <set>
#include <variant>

#include "collection/metadata/placement.h"
#include "model/collection_info.h"
#include "model/error.h"
#include "model/shard_operation.h"

namespace vecext::collection {

struct CreateFieldIndex {
	std::string path;
	model::PayloadFieldSchema schema;
};

struct DeleteFieldIndex {
	std::string path;
};

struct CreateVectorName {
	std::string vector;
	model::VectorNameConfig config;
};

struct DeleteVectorName {
	std::string vector;
};

/* Replaces a graph that is too large for a node's memory. It changes nothing unless the vector allows lists. */
struct ChooseLists {
	std::string vector;
};

using CollectionEdit = std::variant<model::UpdateCollection, CreateFieldIndex, DeleteFieldIndex, CreateVectorName,
									DeleteVectorName, ChooseLists>;

struct AddCollection {
	std::string name;
	model::CreateCollection request;
	model::RingVersion ring = model::RingVersion::kQdrant; /* a snapshot may bring the other */
	bool takes_defaults = true; /* of the node; a snapshot has every setting that its collection had */
};

struct EditCollection {
	std::string name; /* or an alias */
	CollectionEdit edit;
};

struct DropCollection {
	std::string name; /* not an alias */
};

/* The actions take effect together. As with Qdrant, those before an invalid one stay done. */
struct ChangeAliases {
	std::vector<model::AliasAction> actions;
};

struct SetQuota {
	model::QuotaConfig config;
};

struct SetWriteLock {
	std::optional<model::WriteLock> lock; /* unset lifts it */
};

struct SetMetadataKey {
	std::string key;
	std::optional<model::JsonText> value; /* unset deletes the key */
};

/* A peer has made its tables of the collection with this name and number. */
struct ActivateReplicas {
	model::PeerId peer = 0;
	std::string name;
	uint64_t number = 0;
	model::Stamp last_stamp = 0; /* it has none of the tables that were asked for later */
};

/* Only in a cluster. */
struct ChangeShards {
	std::string name; /* or an alias */
	model::ShardOperation operation;
};

using MetadataChange = std::variant<AddCollection, EditCollection, DropCollection, ChangeAliases, SetQuota,
									SetWriteLock, SetMetadataKey, ActivateReplicas, ChangeShards>;

/* What the node that got the request adds to it. */
struct ChangeRules {
	model::CollectionDefaults defaults;
	std::optional<uint64_t> max_collections;
	std::function<void()> check_growth = [] {}; /* throws when the node is over its quota */
	bool in_cluster = false;
	UnfitPeers unfit; /* chosen last for new shards */
	model::TransferMethod transfer_method = model::TransferMethod::kSnapshot;
	bool resharding_enabled = false, drives_resharding = false;
	bool knows_lists = false; /* this node's extension; in a cluster, all peers must speak kLevelLists too */
};

struct ChangeOutcome {
	bool changed = true;
	std::string collection{};                        /* the one that it concerns; "" for none */
	std::optional<model::Error> error{};             /* to be thrown after the new state is stored */
	bool is_late = false;                            /* a running peer has not applied it in time */
	bool is_late_here = false;                       /* this peer is one of them */
	std::optional<model::WriteLock> previous_lock{}; /* of a SetWriteLock */
};

/* By its name or an alias. Throws collection_not_found. */
std::shared_ptr<const model::CollectionMetadata> collection_named(const model::ClusterState &state,
																  const std::string &name);

/* Both throw model::Error with Qdrant's words and then leave their last argument unchanged. */
ChangeOutcome apply_change(const MetadataChange &change, const ChangeRules &rules, model::ClusterState *state);
/* Returns false when the collection already is as asked. */
bool apply_edit(const CollectionEdit &edit, const ChangeRules &rules, model::CollectionMetadata *collection);

/* Whether it makes something that takes room, so that the write lock refuses it. */
bool adds_storage(const MetadataChange &change);

bool places_new_shards(const MetadataChange &change);

/* Whether the request asks for indexes, and so starts failed builds again. */
bool retries_index_builds(const MetadataChange &change);

} /* namespace vecext::collection */
