/*
 * message.cpp: lookups in messages, names of statuses.
 */
#include "api/http/message.h"

namespace vecext::api::http {

std::string_view Request::header(std::string_view name) const
{
	for (const auto &[key, value] : headers)
		if (key == name)
			return value;
	return {};
}

std::string_view method_name(Method method)
{
	switch (method) {
	case Method::kGet:
	case Method::kHead:
		return "GET";
	case Method::kPost:
		return "POST";
	case Method::kPut:
		return "PUT";
	case Method::kPatch:
		return "PATCH";
	case Method::kDelete:
		return "DELETE";
	case Method::kOptions:
	case Method::kOther:
		break;
	}
	return "OTHER";
}

std::string_view status_text(unsigned status)
{
	switch (status) {
	case 200:
		return "OK";
	case 202:
		return "Accepted";
	case 206:
		return "Partial Content";
	case 302:
		return "Found";
	case 304:
		return "Not Modified";
	case 400:
		return "Bad Request";
	case 401:
		return "Unauthorized";
	case 403:
		return "Forbidden";
	case 404:
		return "Not Found";
	case 405:
		return "Method Not Allowed";
	case 408:
		return "Request Timeout";
	case 409:
		return "Conflict";
	case 415:
		return "Unsupported Media Type";
	case 416:
		return "Range Not Satisfiable";
	case 422:
		return "Unprocessable Entity";
	case 429:
		return "Too Many Requests";
	case 431:
		return "Request Header Fields Too Large";
	case 500:
		return "Internal Server Error";
	case 503:
		return "Service Unavailable";
	case 507:
		return "Insufficient Storage";
	default:
		return "Status";
	}
}

} /* namespace vecext::api::http */
