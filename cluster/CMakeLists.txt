# The sidecar, vecextd. One static library for each layer, linked downwards only.
# test/lint/check_layers has their order.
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
pkg_check_modules(SNAPSHOT_FORMATS REQUIRED IMPORTED_TARGET liblz4 libcbor pugixml)
find_package(Protobuf REQUIRED)
pkg_check_modules(GRPC REQUIRED IMPORTED_TARGET grpc++)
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

# Lowers the optimization of targets that no search or update spends its time in.
function(compile_cheaply level)
	foreach(target ${ARGN})
		target_compile_options(${target} PRIVATE $<$<CONFIG:RelWithDebInfo>:${level}>)
	endforeach()
endfunction()

# The files with a suffix in and below a folder, except those that an earlier call has taken.
function(take_files result folder suffix)
	file(GLOB_RECURSE found CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.${suffix})
	get_property(taken DIRECTORY PROPERTY taken_files)
	list(REMOVE_ITEM found ${taken})
	set_property(DIRECTORY APPEND PROPERTY taken_files ${found})
	set(${result} ${found} PARENT_SCOPE)
endfunction()

# A library of a folder's sources. Add a subfolder that is its own library before its parent.
function(add_layer name folder)
	take_files(sources ${folder} cpp)
	add_library(${name} STATIC)
	unity_sources(${name} ${name} ${sources})
	take_files(protos ${folder} proto)
	if(protos)
		target_messages(${name} ${protos})
	endif()
	target_include_directories(${name} PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/../include)
	target_link_libraries(${name} PUBLIC ${ARGN})
endfunction()

add_subdirectory(${CMAKE_CURRENT_SOURCE_DIR}/../src/core core)
add_subdirectory(dashboard)

add_layer(tracing tracing Threads::Threads)
add_layer(model model simdjson::simdjson)
add_layer(files base/files model)
add_layer(http_client base/http_client files model spdlog::spdlog PkgConfig::CURL)
add_layer(scheduling base/scheduling logging model Threads::Threads)
add_layer(process base/process Threads::Threads)
add_layer(rpc peer/rpc files scheduling model logging PkgConfig::GRPC OpenSSL::Crypto Threads::Threads)
add_layer(peer peer rpc tracing model logging OpenSSL::Crypto)
add_layer(consensus consensus peer rpc files process model logging simdjson::simdjson OpenSSL::Crypto)
add_layer(postgres postgres files process tracing scheduling model logging PkgConfig::PQ Threads::Threads)
add_layer(replica shard/replica model)
add_layer(shard shard replica peer postgres model vecext_core simdjson::simdjson)
add_layer(collection collection shard postgres model vecext_core)
add_layer(snapshot snapshot collection http_client files config logging PkgConfig::SNAPSHOT_FORMATS OpenSSL::Crypto)
add_layer(replication replication shard replica peer model logging)
add_layer(resharding resharding collection peer model logging)
add_layer(inference inference http_client config tracing model simdjson::simdjson)
add_layer(maintenance maintenance replication consensus collection peer model logging)
add_layer(dispatch dispatch maintenance inference resharding replication consensus peer collection model logging)
add_layer(config config tracing model yaml-cpp)
add_layer(logging logging config spdlog::spdlog)
add_layer(telemetry telemetry tracing http_client logging ZLIB::ZLIB PkgConfig::PROMETHEUS)
add_layer(auth auth model simdjson::simdjson OpenSSL::Crypto)
add_layer(audit audit peer files model vecext_core spdlog::spdlog)
add_layer(http api/http model files scheduling spdlog::spdlog OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB Threads::Threads)
add_layer(api_common api/common audit auth model vecext_core spdlog::spdlog)
add_layer(api_rest api/rest api_common dashboard_files dispatch snapshot http auth config logging telemetry model vecext_core simdjson::simdjson)

set(commit_source ${CMAKE_CURRENT_BINARY_DIR}/commit.cpp)
add_custom_target(commit BYPRODUCTS ${commit_source} COMMENT "Reading the commit" VERBATIM
	COMMAND ${CMAKE_COMMAND} -DROOT=${cmake_dir}/.. -DOUTPUT=${commit_source} -P ${cmake_dir}/commit.cmake)
target_sources(config PRIVATE ${commit_source})
add_dependencies(config commit)

take_files(protos api/grpc/proto proto)
add_library(grpc_messages STATIC)
target_messages(grpc_messages ${protos})

# The whole archive: descriptions of services are asked for by name only.
add_layer(api_grpc api/grpc api_common http $<LINK_LIBRARY:WHOLE_ARCHIVE,grpc_messages> dispatch snapshot auth config telemetry model vecext_core simdjson::simdjson
	spdlog::spdlog PkgConfig::NGHTTP2 Threads::Threads)
# Fields that Qdrant calls deprecated are still read.
target_compile_options(api_grpc PRIVATE -Wno-deprecated-declarations)

compile_cheaply(-O0 config)
compile_cheaply(-O1 consensus maintenance resharding process replica replication http_client inference)

file(GLOB main_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
add_executable(vecextd)
unity_sources(vecextd vecextd ${main_sources})
# The linker keeps the first copy of a template. These would otherwise follow config, and get its unoptimized ones.
target_sources(vecextd PRIVATE $<TARGET_OBJECTS:model> $<TARGET_OBJECTS:tracing>)
target_link_libraries(vecextd PRIVATE api_rest api_grpc)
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
	target_link_libraries(cluster_unit PRIVATE api_rest api_grpc dispatch GTest::gtest_main)
	gtest_discover_tests(cluster_unit DISCOVERY_TIMEOUT 60 WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/..)

	# The storage against a real PostgreSQL: test/server/sidecar_storage.test.sh.
	file(GLOB storage_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/../test/server/sidecar/*.cpp)
	add_executable(cluster_storage EXCLUDE_FROM_ALL)
	unity_sources(cluster_storage cluster_storage ${storage_sources})
	target_link_libraries(cluster_storage PRIVATE dispatch simdjson::simdjson GTest::gtest_main)
	compile_cheaply(-O0 cluster_unit cluster_storage)
endif()
