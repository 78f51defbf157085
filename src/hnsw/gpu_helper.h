/* gpu_helper.h: the setting vecext.gpu, and the helper process of a build. Only the backend's thread calls these. */
#pragma once

#include "pg/compat.h"

#include "vecext/batch/leaves.h"

namespace vecext::hnsw {

void define_gpu_setting();

/* For BuildOptions::device. Null if vecext.gpu is off. It starts no process until a build has work for it.
 * It ends with `context`, also after an error. */
batch::LeafDevice *open_gpu_helper(MemoryContext context);

/* Frees the device for other builds. A NOTICE and the log say what it did, or why it failed. `helper` may be null. */
void finish_gpu_helper(batch::LeafDevice *helper);

} /* namespace vecext::hnsw */
