/*
 * tracing.h: OpenTelemetry's standard variables, OTEL_*.
 *
 * They are often set for every process of a machine. So one that cannot be used is a warning, and
 * never stops the start. Warnings do not quote headers or URLs, which may hold secrets.
 */
#pragma once

#include <functional>

#include "config/settings.h"

namespace vecext::config {

/* The value of a variable; "" when it is unset. */
using Variables = std::function<std::string(const std::string &name)>;

/* `endpoint` is tracing.otlp_endpoint, which goes before the variables' endpoints; "" when unset. */
TracingSettings tracing_settings(const std::string &endpoint, const Variables &variables,
								 std::vector<std::string> &warnings);

bool is_http_url(std::string_view text);

} /* namespace vecext::config */
