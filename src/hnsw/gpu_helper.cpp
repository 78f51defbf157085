/* gpu_helper.cpp: see gpu_helper.h. */
#include "hnsw/gpu_helper.h"

extern "C" {
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/fd.h"
#include "utils/builtins.h"
#include "utils/guc.h"
}

#include "hnsw/gpu_process.h"
#include "pg/error.h"
#include "pg/settings.h"

namespace vecext::hnsw {

namespace {

/* With fewer rows, the CPU is done before a driver has started. */
constexpr uint32 kLeastRowsForGpu = 1000;
constexpr std::chrono::seconds kGpuPatience(60);

char *gpu_setting;

/* "on" or "0" would be taken for a part of a name. */
bool check_gpu_setting(char **value, void **, GucSource)
{
	const bool has_word = (*value)[strspn(*value, ", \t\r\n")] != '\0';
	bool truth;
	if (pg_strcasecmp(*value, "off") == 0 || (has_word && !parse_bool(*value, &truth)))
		return true;
	GUC_check_errhint("Use \"off\", \"auto\" or a part of a device's name.");
	return false;
}

/* No setting names the program, so the right to set vecext.gpu is no right to run others. Backups leave out
 * the folder of the locks. */
GpuProcess::Options gpu_options()
{
	const std::string server = my_exec_path;
	return {server.substr(0, server.rfind('/') + 1) + "vecext-gpu", gpu_setting, PG_STAT_TMP_DIR, kLeastRowsForGpu,
			kGpuPatience};
}

void delete_gpu_process(void *process)
{
	delete static_cast<GpuProcess *>(process);
	ReleaseExternalFD();
}

void report_gpu_outcome(const GpuProcess &process, int level)
{
	if (!process.failure().empty())
		ereport(level, (errmsg("hnsw build went on without the GPU"),
						errdetail("vecext-gpu failed: %s.", process.failure().c_str()), errhidestmt(true)));
	else if (process.guests_served() > 0)
		ereport(level, (errmsg("hnsw build used the GPU \"%s\" for %llu rows", process.device().c_str(),
							   static_cast<unsigned long long>(process.guests_served())),
						errhidestmt(true)));
}

} /* namespace */

void define_gpu_setting()
{
	pg::define_setting(DefineCustomStringVariable, "vecext.gpu", "The GPU that helps to build hnsw indexes.",
					   "\"off\", \"auto\" or a part of a device's name. It needs the program vecext-gpu.", &gpu_setting,
					   "off", PGC_SUSET, 0, check_gpu_setting, nullptr, nullptr);
}

batch::LeafDevice *open_gpu_helper(MemoryContext context)
{
	if (pg_strcasecmp(gpu_setting, "off") == 0)
		return nullptr;
	auto *callback =
		static_cast<MemoryContextCallback *>(MemoryContextAllocZero(context, sizeof(MemoryContextCallback)));
	ReserveExternalFD();
	callback->func = delete_gpu_process;
	MemoryContextRegisterResetCallback(context, callback);
	pg::raise_if_error(pg::guarded([&] {
		callback->arg = new GpuProcess(gpu_options());
		return Status();
	}));
	return static_cast<GpuProcess *>(callback->arg);
}

void finish_gpu_helper(batch::LeafDevice *helper)
{
	if (helper == nullptr)
		return;
	auto &process = static_cast<GpuProcess &>(*helper);
	process.stop();
	report_gpu_outcome(process, NOTICE);
	report_gpu_outcome(process, LOG_SERVER_ONLY); /* nobody reads the notices of vecextd's builds */
}

} /* namespace vecext::hnsw */
