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

# Adds sources, given by absolute paths, to a target. GROUP names their unity files.
function(unity_sources target group)
  if(NOT VECEXT_USE_UNITY)
    target_sources(${target} PRIVATE ${ARGN})
    return()
  endif()
  set(planner ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/unity.py)
  execute_process(COMMAND ${VECEXT_PYTHON} ${planner} ${CMAKE_CURRENT_BINARY_DIR}/unity/${group} ${ARGN}
                  OUTPUT_VARIABLE units OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" units "${units}")
  target_sources(${target} PRIVATE ${units})
  # An edit can add a name that needs other groups.
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${planner} ${ARGN})
  # GCC takes an included source for a header, where unnamed namespaces would be a mistake.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  # By default GCC collects its garbage from 128 MB on, which takes a tenth of its time here.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
endfunction()
