/*
 * reflection.cpp: see reflection.h.
 */
#include "api/grpc/reflection.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <set>

#include "api/error_status.h"
#include "server_reflection.pb.h"

namespace vecext::api::grpc {

namespace {

namespace v1 = ::grpc::reflection::v1;
using google::protobuf::DescriptorPool;
using google::protobuf::FileDescriptor;

void add_with_imports(const FileDescriptor &file, std::set<const FileDescriptor *> *known,
					  v1::FileDescriptorResponse *out)
{
	if (!known->insert(&file).second)
		return;
	google::protobuf::FileDescriptorProto definition;
	file.CopyTo(&definition);
	definition.SerializeToString(out->add_file_descriptor_proto());
	for (int i = 0; i < file.dependency_count(); i++)
		add_with_imports(*file.dependency(i), known, out);
}

void answer_error(GrpcCode code, const std::string &text, v1::ServerReflectionResponse *out)
{
	out->mutable_error_response()->set_error_code(static_cast<int>(code));
	out->mutable_error_response()->set_error_message(text);
}

void describe(const FileDescriptor *file, const std::string &name, v1::ServerReflectionResponse *out)
{
	if (!file) {
		answer_error(GrpcCode::kNotFound, "not found: " + name, out);
		return;
	}
	std::set<const FileDescriptor *> known;
	add_with_imports(*file, &known, out->mutable_file_descriptor_response());
}

/* The definitions are proto3: no message has extensions. */
void list_extensions(const std::string &type, v1::ServerReflectionResponse *out)
{
	if (DescriptorPool::generated_pool()->FindMessageTypeByName(type))
		out->mutable_all_extension_numbers_response()->set_base_type_name(type);
	else
		answer_error(GrpcCode::kNotFound, "not found: " + type, out);
}

void reflect(const std::vector<std::string> &services, const v1::ServerReflectionRequest &request,
			 v1::ServerReflectionResponse *out)
{
	const DescriptorPool &pool = *DescriptorPool::generated_pool();
	out->set_valid_host(request.host());
	*out->mutable_original_request() = request;
	switch (request.message_request_case()) {
	case v1::ServerReflectionRequest::kListServices:
		out->mutable_list_services_response()->add_service()->set_name("grpc.reflection.v1.ServerReflection");
		for (const std::string &name : services)
			out->mutable_list_services_response()->add_service()->set_name(name);
		return;
	case v1::ServerReflectionRequest::kFileByFilename:
		return describe(pool.FindFileByName(request.file_by_filename()), request.file_by_filename(), out);
	case v1::ServerReflectionRequest::kFileContainingSymbol:
		return describe(pool.FindFileContainingSymbol(request.file_containing_symbol()),
						request.file_containing_symbol(), out);
	case v1::ServerReflectionRequest::kFileContainingExtension:
		return describe(nullptr, "an extension of " + request.file_containing_extension().containing_type(), out);
	case v1::ServerReflectionRequest::kAllExtensionNumbersOfType:
		return list_extensions(request.all_extension_numbers_of_type(), out);
	case v1::ServerReflectionRequest::MESSAGE_REQUEST_NOT_SET:
		break;
	}
	answer_error(GrpcCode::kInvalidArgument, "nothing is asked for", out);
}

} /* namespace */

bool is_reflection(std::string_view method)
{
	return method == "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo" ||
		   method == "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";
}

std::string answer_reflection(const std::vector<std::string> &services, const std::string &request)
{
	v1::ServerReflectionRequest asked;
	v1::ServerReflectionResponse response;
	if (asked.ParseFromString(request))
		reflect(services, asked, &response);
	else
		answer_error(GrpcCode::kInvalidArgument, "not a valid request", &response);
	return response.SerializeAsString();
}

} /* namespace vecext::api::grpc */
