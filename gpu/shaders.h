/* shaders.h: the SPIR-V that the build makes of the folder shaders. */
#pragma once

#include <cstdint>
#include <initializer_list>

namespace vecext::gpu {

extern const std::initializer_list<uint32_t> kLeafShader, kCutShader;

} /* namespace vecext::gpu */
