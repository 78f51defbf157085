# commit.cmake: a script that writes the commit of the clone ROOT into the source file OUTPUT.
# The file keeps its time while the commit is the same, so nothing is linked again.
cmake_minimum_required(VERSION 3.25)
execute_process(COMMAND git --git-dir=${ROOT}/.git rev-parse --verify --quiet HEAD
                OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT [[
#include "config/commit.h"
std::string_view vecext::config::commit() { return "@commit@"; }
]])
