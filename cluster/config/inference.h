/* inference.h: the section `inference`, which names the services that embed texts. */
#pragma once

#include "config/reader.h"

namespace vecext::config {

/* Throws ConfigError. Errors quote no URL and no key, since both may be secret. */
void read_inference(Layers &layers, InferenceSettings &out);

} /* namespace vecext::config */
