# Benchmarks: the kernels and the server, each against peers in the same run.
#
#   cmake -S bench -B build/bench && cmake --build build/bench
#   build/bench/kernels_bench
#   bench/run search-c128          (builds by itself)
#
# Parts whose libraries are missing are left out with a message.
cmake_minimum_required(VERSION 3.25)
project(vecext_bench LANGUAGES CXX)
include(${CMAKE_CURRENT_SOURCE_DIR}/../cmake/warnings.cmake)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O3 -g1")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_subdirectory(${CMAKE_CURRENT_SOURCE_DIR}/../src/core core)

find_package(OpenMP REQUIRED COMPONENTS CXX)
find_package(PkgConfig REQUIRED)
find_package(benchmark REQUIRED)

foreach(part kernels data dense report peer)
  add_subdirectory(${part})
endforeach()
