/* s3.h: the section `s3_config`. Amazon's usual variables fill in what it leaves out. */
#pragma once

#include "config/reader.h"

namespace vecext::config {

void read_s3(const Reader &reader, const char *const *environment, S3Settings &out);

} /* namespace vecext::config */
