/*
 * decode_snapshot.cpp: configurations, payloads and logged operations of snapshots.
 */
#include "api/rest/decode.h"
#include "api/rest/field_reader.h"
#include "api/rest/snapshot_codec.h"
#include "model/error.h"
#include "vecext/filter/datetime.h"

namespace vecext::api::rest {

namespace {

template <class Decode> auto decode_stored(const std::string &json, const Decode &decode)
{
	Body body(json);
	body.is_of_snapshot = true;
	auto value = decode(body.root());
	body.finish();
	return value;
}

/* Whether valid JSON has the form that jsonb prints: no exponents, and \u only for control characters. */
bool is_as_jsonb_prints(std::string_view json)
{
	constexpr size_t kMostDigits = 16383; /* of a numeric's fraction */
	bool is_in_string = false;
	size_t digits = 0;
	for (size_t at = 0; at < json.size(); at++) {
		const char c = json[at];
		if (digits > kMostDigits || (digits > 0 && (c == 'e' || c == 'E')))
			return false;
		digits = !is_in_string && c >= '0' && c <= '9' ? digits + 1 : 0;
		if (c == '"') {
			is_in_string = !is_in_string;
		} else if (c == '\\') {
			const std::string_view escape = json.substr(++at, 4);
			if (escape.starts_with('u') && escape != "u000" && escape != "u001")
				return false;
		}
	}
	return true;
}

uint64_t decode_creation_time(const Node &node)
{
	constexpr int64_t kYear2200 = 7'258'118'400'000'000; /* the system's clock ends soon after */
	int64_t micros = 0;
	if (!filter::read_datetime(node.text(), &micros) || micros < 0 || micros >= kYear2200)
		node.malformed("invalid value `" + std::string(node.text()) + "`, expected a time from 1970 to 2199");
	return static_cast<uint64_t>(micros);
}

/* The members that a request to create has side by side stand here in two objects. */
snapshot::CollectionSettings decode_collection_settings(const Node &root)
{
	const Node params = root.required("params");
	snapshot::CollectionSettings settings{decode_create_collection(params), {}};
	const model::CreateCollection outer = decode_create_collection(root);
	model::CreateCollection &request = settings.request;
	request.hnsw = outer.hnsw;
	request.wal = outer.wal;
	request.optimizers = outer.optimizers;
	request.quantization = outer.quantization;
	request.strict_mode = outer.strict_mode;
	request.metadata = outer.metadata;
	request.rescoring_strategy = outer.rescoring_strategy;
	if (const auto created = root.field("created_at"))
		request.created_at_micros = decode_creation_time(*created);
	const FieldReader read(params);
	read("read_fan_out_factor", settings.params.read_fan_out_factor);
	read("read_fan_out_delay_ms", settings.params.read_fan_out_delay_ms);
	return settings;
}

model::PointSelection selection_of_ids(const Node &ids)
{
	return {decode_point_ids(ids), std::nullopt, true};
}

model::PointSelection selection_of_filter(const Node &filter)
{
	return {{}, decode_filter(filter), false};
}

model::UpsertPoints decode_conditional_upsert(const Node &node)
{
	model::UpsertPoints upsert = decode_upsert(node.required("points_op"));
	upsert.update_filter = optional_filter(node, "condition");
	if (const auto mode = node.field("update_mode"))
		upsert.mode = static_cast<model::UpdateMode>(mode->word({"upsert", "insert_only", "update_only"}));
	return upsert;
}

/* A pair of a selection and a list of names. */
template <class Select> model::DeleteVectors decode_vector_deletion(const Node &pair, const Select &select)
{
	if (pair.array().size() != 2)
		pair.expected("a pair");
	model::DeleteVectors deletion{select(pair.element(pair.array().at(0).value_unsafe(), 0)), {}, {}};
	const Node names = pair.element(pair.array().at(1).value_unsafe(), 1);
	for (const auto name : names.array())
		deletion.names.emplace_back(names.element(name, static_cast<int64_t>(deletion.names.size())).text());
	return deletion;
}

std::optional<model::UpdateOperation> decode_logged_operation(std::string_view kind, const Node &node)
{
	if (kind == "upsert_points")
		return decode_upsert(node);
	if (kind == "upsert_points_conditional")
		return decode_conditional_upsert(node);
	if (kind == "delete_points")
		return model::DeletePoints{selection_of_ids(node.required("ids")), {}};
	if (kind == "delete_points_by_filter")
		return model::DeletePoints{selection_of_filter(node), {}};
	if (kind == "set_payload")
		return decode_set_payload(node);
	if (kind == "overwrite_payload")
		return decode_overwrite_payload(node);
	if (kind == "delete_payload")
		return decode_delete_payload(node);
	if (kind == "clear_payload")
		return decode_clear_payload(node);
	if (kind == "clear_payload_by_filter")
		return model::ClearPayload{selection_of_filter(node), {}};
	if (kind == "update_vectors")
		return decode_update_vectors(node);
	if (kind == "delete_vectors")
		return decode_vector_deletion(node, [](const Node &list) { return selection_of_ids(list.required("points")); });
	if (kind == "delete_vectors_by_filter")
		return decode_vector_deletion(node, selection_of_filter);
	if (kind == "delete_vector_name") /* it may have been created again */
		return model::DeleteVectors{
			{{}, model::Filter(), false}, {std::string(node.required("vector_name").text())}, {}};
	if (kind == "create_index" || kind == "delete_index" || kind == "create_vector_name")
		return std::nullopt;
	throw model::Error(model::ErrorKind::kUnsupported,
					   "The snapshot's log has the operation `" + std::string(kind.substr(0, 100)) +
						   "`, which vecextd cannot apply. Take the snapshot again, while no shard is transferred");
}

} /* namespace */

snapshot::CollectionSettings decode_snapshot_config(const std::string &json)
{
	return decode_stored(json, decode_collection_settings);
}

snapshot::PayloadFields decode_snapshot_fields(const std::string &json)
{
	return decode_stored(json, [](const Node &root) {
		snapshot::PayloadFields fields;
		const Node schema = root.required("schema");
		for (const auto &[path, value] : schema.object()) {
			const Node field = schema.member(value, path);
			check_payload_path(field, path);
			fields.emplace(path, decode_field_schema(field, path));
		}
		return fields;
	});
}

/* SQL can store more digits than a double has. So the text is only checked, unless jsonb would misread it. */
model::Payload decode_snapshot_payload(const std::string &json)
{
	return decode_stored(json, [&](const Node &root) {
		return root.is_object() && is_as_jsonb_prints(json) ? json : decode_payload(root);
	});
}

/* Qdrant has accepted these operations, so bounds that hold for requests, such as a least length, do not count. */
std::optional<model::UpdateOperation> decode_logged_update(const std::string &json)
{
	Body body(json);
	const Node root = body.root();
	for (const auto member : root.object())
		if (member.key != "clock_tag")
			return decode_logged_operation(member.key, root.member(member.value, member.key));
	root.malformed("the entry has no operation");
}

} /* namespace vecext::api::rest */
