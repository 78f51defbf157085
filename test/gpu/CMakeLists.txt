# Tests of vecext-gpu through the extension's side of it, without a server. The suite gpu runs them.
cmake_minimum_required(VERSION 3.25)
project(vecext_gpu_unit LANGUAGES CXX)
include(../../cmake/warnings.cmake)

set(CMAKE_CXX_STANDARD 20)
find_package(GTest REQUIRED)
include(GoogleTest)
enable_testing()

add_library(busy_device MODULE busy_device.cpp)
add_library(least_device MODULE least_device.cpp)
add_executable(gpu_unit process_test.cpp ../../src/hnsw/gpu_process.cpp)
add_dependencies(gpu_unit busy_device least_device)
target_include_directories(gpu_unit PRIVATE ../../include ../../src)
target_compile_options(gpu_unit PRIVATE -O1 -g1 ${VECEXT_WARNINGS} -ffp-contract=off)
target_link_libraries(gpu_unit PRIVATE GTest::gtest_main)
gtest_discover_tests(gpu_unit DISCOVERY_TIMEOUT 60 WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/../..
                     PROPERTIES RUN_SERIAL ON FAIL_REGULAR_EXPRESSION "Validation (Error|Warning)")
