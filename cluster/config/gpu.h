/* gpu.h: turns Qdrant's section `gpu` into the setting vecext.gpu of the embedded server. */
#pragma once

#include "config/reader.h"

namespace vecext::config {

/* Call it after the section `postgres` was read. Throws ConfigError. */
void read_gpu(const Reader &reader, Loaded &loaded);

} /* namespace vecext::config */
