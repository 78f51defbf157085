/*
 * tls_files.h: where the certificates of a listener lie.
 */
#pragma once

#include "peer/rpc/tls_files.h"

namespace vecext::api {

using TlsFiles = rpc::TlsFiles;

} /* namespace vecext::api */
