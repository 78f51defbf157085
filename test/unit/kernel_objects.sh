#!/bin/sh
# kernel_objects.sh ARCHIVE PROCESSOR NM OBJDUMP: no code for an instruction set can run on a CPU without it.
#
# Object files compiled for an instruction set (avx2.cpp.o, *_neon_dot.cpp.o) may
# define nothing weak, since the linker would be free to use their copy of a
# shared inline function for the portable path, and may run nothing at load.
# All other object files may use no register wider than 128 bits, and no dot product of ARM.
# See src/core/kernels/README.md, "The trap".
set -eu

case $2 in
x86_64) beyond_baseline='%[yz]mm' ;;
aarch64) beyond_baseline='\s[su]dot\s' ;;
*) exit 0 ;;
esac
nm=$3 objdump=$4

failed=0
sets=0
complain() {
	echo "$1" >&2
	failed=1
}

check_set() {
	sets=$((sets + 1))
	weak=$("$nm" -C --defined-only "$1" | grep -E ' [WVu] ' || true)
	[ -z "$weak" ] || complain "$1 defines weak symbols:
$weak"
	initializers=$("$objdump" -h "$1" | grep -E '\.(init_array|ctors)' || true)
	[ -z "$initializers" ] || complain "$1 runs code at load: $initializers"
}

check_baseline() {
	wide=$("$objdump" -d --no-show-raw-insn "$1" | grep -m 3 -E "$beyond_baseline" || true)
	[ -z "$wide" ] || complain "$1 is for the baseline, but uses other instructions:
$wide"
}

archive=$(realpath "$1")
members=$(mktemp -d)
trap 'rm -rf "$members"' EXIT
cd "$members"
# Sources of different folders may have one name: the Nth such member goes to folder N.
ar t "$archive" | awk '{ print ++seen[$0], $0 }' | while read -r number member; do
	mkdir -p "$number"
	ar xN --output="$number" "$number" "$archive" "$member"
done

for object in */*; do
	case $object in
	*[/_]avx2.cpp.o | *[/_]avx512.cpp.o | *[/_]neon_dot.cpp.o) check_set "$object" ;;
	*) check_baseline "$object" ;;
	esac
done

[ "$sets" -ge 2 ] || complain "only $sets object files for instruction sets among: $*"
exit "$failed"
