/*
 * xlocale.h: stands in for a header that glibc has dropped. A PostgreSQL that was built with an
 * old glibc, such as conda-forge's, still includes it. The compiler searches this folder last.
 */
#pragma once

#include <locale.h>
