# unity.cmake: compiles many sources as few translation units (see unity.py).
#
# It is on in the default build type and in that of test/sanitize, unless
# -DVECEXT_UNITY=OFF is given or Python is missing.

option(VECEXT_UNITY "Compile several sources as one translation unit" ON)
find_program(VECEXT_PYTHON python3)
set(VECEXT_USE_UNITY OFF)
if(VECEXT_UNITY AND VECEXT_PYTHON AND "${CMAKE_BUILD_TYPE}" MATCHES "^(RelWithDebInfo|Sanitize)?$")
  set(VECEXT_USE_UNITY ON)
endif()

# unity_units(RESULT GROUP [LINES N] SOURCE...) gives the files to compile for sources with absolute paths.
# GROUP names the unity files, and each has at most N lines.
function(unity_units result group)
  cmake_parse_arguments(PARSE_ARGV 2 unity "" LINES "")
  set(units ${unity_UNPARSED_ARGUMENTS})
  if(VECEXT_USE_UNITY)
    set(planner ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/unity.py)
    # An edit can add a name that needs other groups.
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${planner} ${units})
    list(TRANSFORM unity_LINES PREPEND --lines=)
    execute_process(COMMAND ${VECEXT_PYTHON} ${planner} ${unity_LINES} ${CMAKE_CURRENT_BINARY_DIR}/unity/${group} ${units}
                    OUTPUT_VARIABLE units OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    string(REPLACE "\n" ";" units "${units}")
  endif()
  set(${result} ${units} PARENT_SCOPE)
endfunction()

# Adds such files to a target.
function(add_units target)
  target_sources(${target} PRIVATE ${ARGN})
  if(VECEXT_USE_UNITY)
    # GCC takes an included source for a header, where unnamed namespaces would be a mistake.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    # By default GCC collects its garbage from 128 MB on, which takes a tenth of its time here.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
  endif()
endfunction()

# Both steps.
function(unity_sources target group)
  unity_units(units ${group} ${ARGN})
  add_units(${target} ${units})
endfunction()
