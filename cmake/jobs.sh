#!/bin/sh
# jobs.sh: prints how many compilers to run at once: one for each core, as far as the memory holds them.
cores=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
{
	sed -n 's/^MemTotal: *\([0-9]*\) kB/\1000/p' /proc/meminfo
	cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes
} 2>/dev/null | awk -v jobs="$cores" -v bytes_each=2000000000 '
	/^[0-9]+$/ && $1 / bytes_each < jobs { jobs = int($1 / bytes_each) }
	END { print (jobs < 1 ? 1 : jobs) }'
