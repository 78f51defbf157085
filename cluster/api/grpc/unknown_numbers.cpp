/*
 * unknown_numbers.cpp: see unknown_numbers.h.
 */
#include "api/grpc/unknown_numbers.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <vector>

#include "api/grpc/messages.h"

namespace vecext::api::grpc {

struct KnownNumbers {
	struct Field {
		unsigned wire_types = 0; /* a bit for each that the parser accepts */
		const KnownNumbers *inside = nullptr;
	};

	std::string name;
	std::vector<Field> fields; /* by number */
};

namespace {

using WireFormat = google::protobuf::internal::WireFormatLite;
using NumbersByType = std::map<const google::protobuf::Descriptor *, KnownNumbers>;

/* A type that contains itself finds its own entry, which is not complete yet. */
const KnownNumbers &collect_numbers(const google::protobuf::Descriptor &type, NumbersByType *all)
{
	const auto [place, is_new] = all->try_emplace(&type);
	KnownNumbers &known = place->second;
	if (!is_new)
		return known;
	known.name = type.full_name();
	for (int i = 0; i < type.field_count(); i++) {
		const google::protobuf::FieldDescriptor &defined = *type.field(i);
		KnownNumbers::Field field;
		field.wire_types = 1U << WireFormat::WireTypeForFieldType(static_cast<WireFormat::FieldType>(defined.type()));
		if (defined.is_packable())
			field.wire_types |= 1U << WireFormat::WIRETYPE_LENGTH_DELIMITED;
		if (defined.message_type() && defined.message_type() != pb::Value::descriptor())
			field.inside = &collect_numbers(*defined.message_type(), all);
		const auto number = static_cast<size_t>(defined.number());
		known.fields.resize(std::max(known.fields.size(), number + 1));
		known.fields[number] = field;
	}
	return known;
}

void read_numbers_in(const KnownNumbers &known, google::protobuf::io::CodedInputStream &in,
					 const std::function<void(const std::string &)> &found)
{
	while (const uint32_t tag = in.ReadTag()) {
		const auto number = static_cast<size_t>(WireFormat::GetTagFieldNumber(tag));
		const KnownNumbers::Field field = number < known.fields.size() ? known.fields[number] : KnownNumbers::Field();
		const bool is_known = (field.wire_types >> WireFormat::GetTagWireType(tag) & 1U) != 0;
		if (!is_known)
			found(known.name + " #" + std::to_string(number));
		if (is_known && field.inside) {
			const google::protobuf::io::CodedInputStream::Limit outer = in.ReadLengthAndPushLimit();
			read_numbers_in(*field.inside, in, found);
			in.Skip(in.BytesUntilLimit()); /* what it could not skip, such as deeply nested groups */
			in.PopLimit(outer);
		} else if (!WireFormat::SkipField(&in, tag)) {
			return;
		}
	}
}

} /* namespace */

const KnownNumbers &known_numbers(const google::protobuf::Descriptor &type)
{
	static std::mutex mutex;
	static auto *const all = new NumbersByType();
	const std::lock_guard lock(mutex);
	return collect_numbers(type, all);
}

void find_unknown_numbers(const KnownNumbers &known, std::string_view message,
						  const std::function<void(const std::string &)> &found)
{
	google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t *>(message.data()),
											  static_cast<int>(message.size()));
	read_numbers_in(known, in, found);
}

} /* namespace vecext::api::grpc */
