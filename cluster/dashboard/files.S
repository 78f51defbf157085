/*
 * files.S: the table that files.h declares. CMakeLists.txt compresses the files of built/, and
 * writes a line `embed NAME` for each of them into names.inc.
 */
#ifdef __CET__
#include <cet.h>
#endif

	.set count, 0

	.macro embed name
	.section .rodata
1:	.asciz "\name"
2:	.incbin "\name\().gz"
3:
	.section .data.rel.ro, "aw"
	.dc.a 1b, 2b, 3b
	.set count, count + 1
	.endm

	.section .data.rel.ro, "aw"
	.balign 8
	.globl vecext_dashboard_files, vecext_dashboard_file_count
vecext_dashboard_files:
#include "names.inc"
vecext_dashboard_file_count:
	.dc.a count

/* Without this section, the linker would make the stack executable. */
	.section .note.GNU-stack, "", %progbits
