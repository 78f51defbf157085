/*
 * machine_memory.cpp: see machine_memory.h.
 */
#include "hnsw/copy/machine_memory.h"

extern "C" {
#include "storage/fd.h"
}

namespace vecext::hnsw {

namespace {

struct GroupFiles {
	const char *controller; /* how /proc/self/cgroup names it, before the group's path */
	const char *mount, *limit, *usage, *active_cache, *inactive_cache;
};

constexpr GroupFiles kGroupFiles[] = {
	{"::", "/sys/fs/cgroup", "memory.max", "memory.current", "active_file ", "inactive_file "},
	{"::", "/sys/fs/cgroup", "memory.high", "memory.current", "active_file ", "inactive_file "},
	{":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_active_file ",
	 "total_inactive_file "},
};

/* Calls visit(line) without the line's end, until it returns true. */
template <class Visit> void find_line(const char *folder, const char *name, Visit visit)
{
	char path[MAXPGPATH], line[MAXPGPATH];
	if (snprintf(path, sizeof path, "%s/%s", folder, name) >= static_cast<int>(sizeof path))
		return;
	FILE *file = AllocateFile(path, "r");
	if (file == nullptr)
		return;
	while (fgets(line, sizeof line, file) != nullptr) {
		line[strcspn(line, "\n")] = '\0';
		if (visit(line))
			break;
	}
	FreeFile(file);
}

/* The number after `label` at the start of a line. A word such as "max" gives `otherwise`. */
uint64 read_labelled_number(const char *folder, const char *name, const char *label, uint64 otherwise)
{
	uint64 number = otherwise;
	find_line(folder, name, [&](const char *line) {
		if (strncmp(line, label, strlen(label)) != 0)
			return false;
		char *end;
		const uint64 read = strtoull(line + strlen(label), &end, 10);
		number = end != line + strlen(label) ? read : otherwise;
		return true;
	});
	return number;
}

void apply_group(const GroupFiles &files, const char *folder, MachineMemory *memory)
{
	const uint64 limit = read_labelled_number(folder, files.limit, "", PG_UINT64_MAX);
	if (limit >= PG_INT64_MAX / 2)
		return;
	const uint64 usage = read_labelled_number(folder, files.usage, "", 0);
	const uint64 cache = read_labelled_number(folder, "memory.stat", files.active_cache, 0) +
						 read_labelled_number(folder, "memory.stat", files.inactive_cache, 0);
	memory->total = Min(memory->total, limit);
	memory->available = Min(memory->available, limit - Min(limit, usage - Min(usage, cache)));
}

/* Every ancestor limits the group. In a container, the mount itself is the group. */
void apply_groups(const char *root, const char *proc, const GroupFiles &files, MachineMemory *memory)
{
	char folder[2 * MAXPGPATH] = "";
	find_line(proc, "self/cgroup", [&](const char *line) {
		const char *name = strchr(line, ':');
		const bool found = name != nullptr && strncmp(name, files.controller, strlen(files.controller)) == 0;
		if (found)
			snprintf(folder, sizeof folder, "%s%s%s", root, files.mount, name + strlen(files.controller));
		return found;
	});
	while (strlen(folder) >= strlen(root) + strlen(files.mount)) {
		apply_group(files, folder, memory);
		*strrchr(folder, '/') = '\0';
	}
}

} /* namespace */

MachineMemory read_machine_memory(const char *root)
{
	constexpr uint64 kKilobyte = 1024, kUnknown = PG_INT64_MAX / kKilobyte;
	char proc[MAXPGPATH];
	snprintf(proc, sizeof proc, "%s/proc", root);
	MachineMemory memory = {
		.total = read_labelled_number(proc, "meminfo", "MemTotal:", kUnknown) * kKilobyte,
		.available = read_labelled_number(proc, "meminfo", "MemAvailable:", kUnknown) * kKilobyte,
	};
	for (const GroupFiles &files : kGroupFiles)
		apply_groups(root, proc, files, &memory);
	return memory;
}

} /* namespace vecext::hnsw */
