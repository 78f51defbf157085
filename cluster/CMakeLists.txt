# The sidecar, vecextd. test/lint/check_layers has the order of its layers.
cmake_minimum_required(VERSION 3.25)
project(vecextd CXX)
include(${CMAKE_CURRENT_SOURCE_DIR}/../cmake/warnings.cmake)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(NOT CMAKE_BUILD_TYPE)
	set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
# Backtraces name functions. Line numbers (-DCMAKE_CXX_FLAGS=-g1) take a sixth longer to compile.
set(VECEXT_OPTIMIZE -O2 CACHE STRING "Optimization of the sidecar, but not of the core")
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "${VECEXT_OPTIMIZE} -DNDEBUG")
add_compile_options(${VECEXT_WARNINGS})
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
	# Fused multiplications would give scores and stored vectors other last bits than on x86-64.
	add_compile_options(-ffp-contract=off)
endif()
# -DVECEXT_SANITIZE=address,undefined instruments this build. g++ then wrongly suspects Boost's variables.
set(VECEXT_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, separated by commas; empty for none")
if(VECEXT_SANITIZE)
	add_compile_options(-fsanitize=${VECEXT_SANITIZE} -fno-omit-frame-pointer -O1 -g1 -Wno-maybe-uninitialized)
	add_link_options(-fsanitize=${VECEXT_SANITIZE})
endif()

find_package(Threads REQUIRED)
find_package(simdjson REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(spdlog REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(SNAPSHOT_FORMATS REQUIRED IMPORTED_TARGET liblz4 libcbor pugixml)
find_package(Protobuf REQUIRED)
# pkg_check_modules() asks a dozen times, and pkgconf 1.8 needs seconds for each answer about gRPC.
if(NOT VECEXT_GRPC_FLAGS)
	execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --cflags --libs grpc++ OUTPUT_VARIABLE flags COMMAND_ERROR_IS_FATAL ANY)
	separate_arguments(flags UNIX_COMMAND "${flags}")
	set(VECEXT_GRPC_FLAGS ${flags} CACHE INTERNAL "")
endif()
add_library(grpc_library INTERFACE IMPORTED)
foreach(flag ${VECEXT_GRPC_FLAGS})
	if(flag MATCHES "^-I(.+)")
		target_include_directories(grpc_library INTERFACE ${CMAKE_MATCH_1})
	elseif(flag MATCHES "^-D")
		target_compile_options(grpc_library INTERFACE ${flag})
	else()
		target_link_libraries(grpc_library INTERFACE ${flag})
	endif()
endforeach()
# The limit on resets came with 1.57. Debian 12 has it in 1.52.
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2>=1.52)
pkg_check_modules(PROMETHEUS REQUIRED IMPORTED_TARGET prometheus-cpp-core)
find_path(VECEXT_BEAST boost/beast/http/parser.hpp REQUIRED)
find_path(VECEXT_CLI11 CLI/CLI.hpp REQUIRED)
include_directories(SYSTEM ${VECEXT_BEAST} ${VECEXT_CLI11})

set(cmake_dir ${CMAKE_CURRENT_SOURCE_DIR}/../cmake)
include(${cmake_dir}/unity.cmake)
include(${cmake_dir}/messages.cmake)

if(CMAKE_BUILD_TYPE MATCHES "^(RelWithDebInfo|Sanitize)$" AND fmt_VERSION_MAJOR EQUAL 9)
	add_library(fmt_once STATIC ${cmake_dir}/fmt_once.cpp)
	target_compile_options(fmt_once INTERFACE "SHELL:-include \"${cmake_dir}/fmt_once.h\"")
	target_link_libraries(fmt_once PUBLIC fmt::fmt)
	target_link_libraries(spdlog::spdlog INTERFACE fmt_once)
endif()

add_subdirectory(${CMAKE_CURRENT_SOURCE_DIR}/../src/core core)
add_subdirectory(dashboard)

# All code but main(). Programs link every object, because descriptions of services are asked for by name only.
add_library(sidecar OBJECT)
target_include_directories(sidecar PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/../include)
target_link_libraries(sidecar PUBLIC vecext_core dashboard_files Threads::Threads simdjson::simdjson spdlog::spdlog yaml-cpp
	OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB grpc_library PkgConfig::CURL PkgConfig::ISAL PkgConfig::NGHTTP2 PkgConfig::PQ
	PkgConfig::PROMETHEUS PkgConfig::SNAPSHOT_FORMATS)

# The files with a suffix in and below some folders, except those that an earlier call has taken.
function(take_files result suffix)
	list(TRANSFORM ARGN REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/\\0/*.${suffix}")
	file(GLOB_RECURSE found CONFIGURE_DEPENDS ${ARGN})
	get_property(taken DIRECTORY PROPERTY taken_files)
	list(REMOVE_ITEM found ${taken})
	set_property(DIRECTORY APPEND PROPERTY taken_files ${found})
	set(${result} ${found} PARENT_SCOPE)
endfunction()

# Compiles the sources of some folders together. Headers and their templates take half of the compiler's time, so a
# part has folders that include much the same. Name a subfolder before its parent.
function(add_part name)
	cmake_parse_arguments(PARSE_ARGV 1 part "" "" "OPTIONS;FILES")
	take_files(sources cpp ${part_UNPARSED_ARGUMENTS})
	unity_units(units ${name} LINES 10500 ${sources} ${part_FILES})
	add_units(sidecar ${units})
	set_source_files_properties(${units} PROPERTIES COMPILE_OPTIONS "${part_OPTIONS}")
endfunction()

add_part(base model tracing base logging auth audit telemetry api/common)
add_part(transport postgres peer shard/replica replication)
add_part(shard shard)
add_part(dispatch collection/catalog collection/metadata dispatch)
add_part(collection collection)
add_part(snapshot snapshot)
add_part(http api/http)
add_part(rest api/rest)
# Fields that Qdrant calls deprecated are still read.
add_part(grpc api/grpc OPTIONS -Wno-deprecated-declarations)
# No search or update spends its time in the rest. It comes last, because the linker keeps the first copy of a template.
file(GLOB node_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
list(FILTER node_sources EXCLUDE REGEX "/main\\.cpp$")
add_part(control consensus maintenance resharding inference embedding source FILES ${node_sources} OPTIONS $<$<CONFIG:RelWithDebInfo>:-O1>)
add_part(config config OPTIONS $<$<CONFIG:RelWithDebInfo>:-O0>)

take_files(protos proto api/grpc/proto)
target_messages(sidecar qdrant ${protos})
take_files(protos proto consensus dispatch maintenance peer replication shard snapshot telemetry)
target_messages(sidecar own ${protos})

set(commit_source ${CMAKE_CURRENT_BINARY_DIR}/commit.cpp)
add_custom_target(commit BYPRODUCTS ${commit_source} COMMENT "Reading the commit" VERBATIM
	COMMAND ${CMAKE_COMMAND} -DROOT=${cmake_dir}/.. -DOUTPUT=${commit_source} -P ${cmake_dir}/commit.cmake)
target_sources(sidecar PRIVATE ${commit_source})
add_dependencies(sidecar commit)

add_executable(vecextd main.cpp)
target_link_libraries(vecextd PRIVATE sidecar)
install(TARGETS vecextd RUNTIME)
install(PROGRAMS migrate/vecext-migrate TYPE BIN)

# `make check` installs GoogleTest after the quickstart has configured this build. The glob notices that.
file(GLOB gtest_header CONFIGURE_DEPENDS /usr/include/gtest/gtest.h)
find_package(GTest QUIET)
if(GTest_FOUND)
	# Unit tests of all layers: test/unit/cluster.
	include(GoogleTest)
	enable_testing()
	set(tests ${CMAKE_CURRENT_SOURCE_DIR}/../test/unit/cluster)
	file(GLOB test_sources CONFIGURE_DEPENDS ${tests}/*_test.cpp)
	add_executable(cluster_unit EXCLUDE_FROM_ALL)
	unity_sources(cluster_unit cluster_unit ${test_sources})
	target_compile_definitions(cluster_unit PRIVATE VECEXT_TEST_DATA="test/unit/cluster/data")
	target_link_libraries(cluster_unit PRIVATE sidecar GTest::gtest_main)
	gtest_discover_tests(cluster_unit DISCOVERY_TIMEOUT 60 WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/..)

	# The storage against a real PostgreSQL: test/server/sidecar_storage.test.sh.
	file(GLOB storage_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/../test/server/sidecar/*.cpp)
	add_executable(cluster_storage EXCLUDE_FROM_ALL)
	unity_sources(cluster_storage cluster_storage ${storage_sources})
	target_link_libraries(cluster_storage PRIVATE sidecar GTest::gtest_main)
	set_property(TARGET cluster_unit cluster_storage APPEND PROPERTY COMPILE_OPTIONS $<$<CONFIG:RelWithDebInfo>:-O0>)
endif()
