/*
 * version.h: what we are, and whose API we speak.
 */
#pragma once

namespace vecext::config {

inline constexpr const char *kVersion = "0.5.0";     /* the extension's */
inline constexpr const char *kApiVersion = "1.20.0"; /* clients warn unless their minor version is within 1 of it */
inline constexpr const char *kTitle = "qdrant - vector search engine";

} /* namespace vecext::config */
