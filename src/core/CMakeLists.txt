# The core library, which knows neither PostgreSQL nor HTTP. The extension, the unit
# tests, the benchmarks and the sidecar all link this one static library.
#
# A file named SET.cpp or ending in _SET.cpp is compiled for that instruction set: avx2,
# avx512, neon or neon_dot. All others are compiled for the architecture's baseline.
# See kernels/README.md for what such a file may contain.
#
#   -DVECEXT_SANITIZE=address,undefined   instrument the library and what links it
#   -DVECEXT_PLATFORM=posix               use the portable form of vecext/platform.h on Linux too
#   -DVECEXT_STEMMER=OFF                  build without libstemmer, even if it is installed
cmake_minimum_required(VERSION 3.25)
project(vecext_core LANGUAGES CXX)
include(${CMAKE_CURRENT_SOURCE_DIR}/../../cmake/warnings.cmake)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(VECEXT_CORE_OPTIMIZE -O3 CACHE STRING "Optimization of the core")
# Backtraces name functions. Line numbers (CXXFLAGS=-g1) take a sixth longer to compile.
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "${VECEXT_CORE_OPTIMIZE}")

set(VECEXT_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, separated by commas; empty for none")
if(LINUX)
  set(VECEXT_PLATFORM linux CACHE STRING "The form of vecext/platform.h: linux or posix")
else()
  set(VECEXT_PLATFORM posix)
endif()

find_package(OpenMP REQUIRED COMPONENTS CXX GLOBAL)
# pkg-config knows where ICU is, also outside the usual folders.
find_package(PkgConfig QUIET)
if(PKG_CONFIG_FOUND AND NOT ICU_ROOT AND NOT CMAKE_CROSSCOMPILING)
  pkg_get_variable(ICU_ROOT icu-uc prefix)
endif()
find_package(ICU REQUIRED COMPONENTS uc GLOBAL)
find_path(VECEXT_XSIMD xsimd/xsimd.hpp REQUIRED)

# PostgreSQL's own Snowball dictionary exports functions with the names of libstemmer's inner ones,
# and they work on its memory. So extension.mk hides those of the archive, and a shared library must hide its own.
find_library(VECEXT_STEMMER NAMES libstemmer.a stemmer)
find_path(VECEXT_STEMMER_HEADER libstemmer.h PATH_SUFFIXES libstemmer)
set(stemmer none)
set(stemmer_library "")
if(VECEXT_STEMMER AND VECEXT_STEMMER_HEADER)
  set(stemmer snowball)
  set(stemmer_library ${VECEXT_STEMMER})
  if(NOT VECEXT_STEMMER MATCHES "\\.a$")
    include(CheckLibraryExists)
    check_library_exists(${VECEXT_STEMMER} SN_create_env "" VECEXT_STEMMER_CLASHES)
    if(VECEXT_STEMMER_CLASHES)
      message(FATAL_ERROR "${VECEXT_STEMMER} exports the same functions as PostgreSQL. Install libstemmer.a, "
                          "or build without stemmers: make CMAKE_FLAGS=-DVECEXT_STEMMER=OFF")
    endif()
  endif()
elseif(NOT VECEXT_STEMMER STREQUAL "OFF")
  message(NOTICE "Snowball's libstemmer was not found. This build will refuse text indexes and BM25 with a stemmer.")
endif()

get_filename_component(repo ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
set(libraries OpenMP::OpenMP_CXX ${stemmer_library} ICU::uc)

# Builds below ./build with the default compiler and flags share the extension's copy in
# build/core. Any other build compiles its own.
get_filename_component(builds ${CMAKE_BINARY_DIR} DIRECTORY)
if(NOT PROJECT_IS_TOP_LEVEL AND builds STREQUAL "${repo}/build" AND CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo"
   AND CMAKE_CXX_COMPILER MATCHES "/c\\+\\+$" AND NOT CMAKE_CXX_FLAGS AND NOT VECEXT_SANITIZE)
  set(archive ${builds}/core/libvecext_core.a)
  add_custom_target(vecext_shared_core COMMAND ${repo}/cmake/build.sh ${CMAKE_CURRENT_SOURCE_DIR} ${builds}/core
                    BYPRODUCTS ${archive} VERBATIM)
  add_library(vecext_core STATIC IMPORTED GLOBAL)
  add_dependencies(vecext_core vecext_shared_core)
  set_target_properties(vecext_core PROPERTIES IMPORTED_LOCATION ${archive} SYSTEM OFF)
  target_include_directories(vecext_core INTERFACE ${repo}/include)
  target_link_libraries(vecext_core INTERFACE ${libraries})
  return()
endif()

file(GLOB VECEXT_CORE_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/*/*.cpp)
list(FILTER VECEXT_CORE_SOURCES EXCLUDE REGEX "/core/(platform|stemmer)/[^/]*$")
set(VECEXT_AVX2_SOURCES ${VECEXT_CORE_SOURCES})
list(FILTER VECEXT_AVX2_SOURCES INCLUDE REGEX "[/_]avx2\\.cpp$")
set(VECEXT_AVX512_SOURCES ${VECEXT_CORE_SOURCES})
list(FILTER VECEXT_AVX512_SOURCES INCLUDE REGEX "[/_]avx512\\.cpp$")

if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64|amd64)$")
  # Always -O3: without inlining, a std:: or intrinsic wrapper would become a
  # weak function compiled for the set, which the linker could pick for all.
  set(VECEXT_AVX2_FLAGS -O3 -fno-exceptions -mavx2 -mfma -mf16c -mbmi -mbmi2 -mpopcnt)
  set(VECEXT_AVX512_FLAGS ${VECEXT_AVX2_FLAGS} -mavx512f -mavx512bw -mavx512dq -mavx512vl -mavx512cd -mavx512vnni
      -mavx512vpopcntdq -mavx512bitalg)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC's own AVX-512 headers trip these before GCC 13 (its bug 105593).
    list(APPEND VECEXT_AVX512_FLAGS -Wno-uninitialized -Wno-maybe-uninitialized)
  endif()
  set_source_files_properties(${VECEXT_AVX2_SOURCES} PROPERTIES COMPILE_OPTIONS "${VECEXT_AVX2_FLAGS}")
  set_source_files_properties(${VECEXT_AVX512_SOURCES} PROPERTIES COMPILE_OPTIONS "${VECEXT_AVX512_FLAGS}")
  set_property(SOURCE ${CMAKE_CURRENT_SOURCE_DIR}/postings/scores_avx512.cpp APPEND PROPERTY COMPILE_OPTIONS -mavx512vbmi2)
else()
  list(REMOVE_ITEM VECEXT_CORE_SOURCES ${VECEXT_AVX2_SOURCES} ${VECEXT_AVX512_SOURCES})
endif()

set(neon ${VECEXT_CORE_SOURCES})
list(FILTER neon INCLUDE REGEX "[/_]neon(_dot)?\\.cpp$")
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
  set_source_files_properties(${neon} PROPERTIES COMPILE_OPTIONS "-O3;-fno-exceptions")
  list(FILTER neon INCLUDE REGEX "_dot\\.cpp$")
  # No CPU before version 8.2 has dot products.
  set_property(SOURCE ${neon} APPEND PROPERTY COMPILE_OPTIONS -march=armv8.2-a+dotprod)
else()
  list(REMOVE_ITEM VECEXT_CORE_SOURCES ${neon})
endif()

# Kernels have flags and macros of their own. The graph's linker stays apart as well, so that
# other code cannot change what is inlined in its loops.
set(apart ${VECEXT_CORE_SOURCES})
list(FILTER apart INCLUDE REGEX "[/_](avx2|avx512|neon|neon_dot|portable|link)\\.cpp$")
list(REMOVE_ITEM VECEXT_CORE_SOURCES ${apart})
# The inverted index and the batch build share few headers with the rest, so they form a group of their own.
set(postings ${VECEXT_CORE_SOURCES})
list(FILTER postings INCLUDE REGEX "/core/(postings|multivector|ivf|batch)/[^/]*$")
list(REMOVE_ITEM VECEXT_CORE_SOURCES ${postings})
include(${repo}/cmake/unity.cmake)
add_library(vecext_core STATIC ${apart} platform/${VECEXT_PLATFORM}.cpp stemmer/${stemmer}.cpp)
unity_sources(vecext_core core ${VECEXT_CORE_SOURCES})
unity_sources(vecext_core postings ${postings})
target_include_directories(vecext_core PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/../../include PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/..)
target_compile_options(vecext_core PRIVATE ${VECEXT_WARNINGS} -fvisibility=hidden -ffp-contract=off)
# Clang does not vectorize a maximum of floats, and reports that.
target_compile_options(vecext_core PRIVATE $<$<CXX_COMPILER_ID:Clang,AppleClang>:-Wno-pass-failed>)
set_target_properties(vecext_core PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_link_libraries(vecext_core PUBLIC ${libraries})
target_include_directories(vecext_core SYSTEM PRIVATE ${VECEXT_XSIMD})
if(stemmer_library)
  target_include_directories(vecext_core SYSTEM PRIVATE ${VECEXT_STEMMER_HEADER})
endif()

# extension.mk gives this list of files to the linker.
set(link ${stemmer_library} ${ICU_UC_LIBRARIES} ${OpenMP_CXX_LIBRARIES})
list(TRANSFORM link REPLACE ".+" "\"\\0\"\n")
list(JOIN link "" link)
file(CONFIGURE OUTPUT libvecext_core.link CONTENT "${link}")

if(VECEXT_SANITIZE)
  target_compile_options(vecext_core PUBLIC -fsanitize=${VECEXT_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(vecext_core PUBLIC -fsanitize=${VECEXT_SANITIZE})
endif()
