# Unit tests of the core library.
#
#   cmake -S test/unit -B build/unit && cmake --build build/unit && ctest --test-dir build/unit
#
# Every *_test.cpp here or one folder below is compiled into one GoogleTest
# binary, vecext_unit; ctest runs each of its tests by name. They run in the repository's root,
# because an absolute path to their data would keep clones from sharing ccache's entries.
cmake_minimum_required(VERSION 3.25)
project(vecext_unit LANGUAGES CXX)
include(${CMAKE_CURRENT_SOURCE_DIR}/../../cmake/warnings.cmake)

if(NOT TARGET vecext_core)
  add_subdirectory(${CMAKE_CURRENT_SOURCE_DIR}/../../src/core core)
endif()

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

find_package(GTest REQUIRED)
include(GoogleTest)
enable_testing()

file(GLOB VECEXT_UNIT_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp ${CMAKE_CURRENT_SOURCE_DIR}/*/*_test.cpp)
list(FILTER VECEXT_UNIT_SOURCES EXCLUDE REGEX "/cluster/") # the sidecar's: cluster/CMakeLists.txt
# The one part of the extension that needs no PostgreSQL.
list(APPEND VECEXT_UNIT_SOURCES ${CMAKE_CURRENT_SOURCE_DIR}/../../src/search/run/chooser.cpp)
# The benchmarks' own arithmetic, without their libraries.
set(VECEXT_BENCH ${CMAKE_CURRENT_SOURCE_DIR}/../../bench)
list(APPEND VECEXT_UNIT_SOURCES ${VECEXT_BENCH}/data/mixture.cpp ${VECEXT_BENCH}/data/exact_search.cpp
     ${VECEXT_BENCH}/data/files.cpp ${VECEXT_BENCH}/data/hdf5_file.cpp ${VECEXT_BENCH}/report/search_curve.cpp
     ${VECEXT_BENCH}/report/records.cpp ${VECEXT_BENCH}/report/clocks.cpp)
include(${CMAKE_CURRENT_SOURCE_DIR}/../../cmake/unity.cmake)
add_executable(vecext_unit)
# The using-directives of other tests would make "detail" ambiguous in the ranking headers.
file(GLOB ranking_tests ${CMAKE_CURRENT_SOURCE_DIR}/ranking/*_test.cpp)
list(REMOVE_ITEM VECEXT_UNIT_SOURCES ${ranking_tests})
unity_sources(vecext_unit ranking ${ranking_tests})
unity_sources(vecext_unit unit ${VECEXT_UNIT_SOURCES})
target_include_directories(vecext_unit PRIVATE ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/../../src ${VECEXT_BENCH})
target_compile_options(vecext_unit PRIVATE -O1 -g1 ${VECEXT_WARNINGS} -ffp-contract=off)
target_compile_definitions(vecext_unit PRIVATE VECEXT_TEST_DATA="test/unit/data")
target_link_libraries(vecext_unit PRIVATE vecext_core GTest::gtest_main)
gtest_discover_tests(vecext_unit DISCOVERY_TIMEOUT 60 WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/../..)

if(NOT VECEXT_SANITIZER)
  # Sanitizers add symbols of their own to every object file.
  add_test(NAME kernel_objects COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kernel_objects.sh $<TARGET_FILE:vecext_core>
           ${CMAKE_SYSTEM_PROCESSOR} ${CMAKE_NM} ${CMAKE_OBJDUMP})
endif()
