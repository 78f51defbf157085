# Fuzzers of the core's parsers: libFuzzer with AddressSanitizer and
# UndefinedBehaviorSanitizer, so clang is needed. run.sh builds and runs them.
#
# Every NAME_fuzz.cpp is a target and starts from the files of corpus/NAME (or what is
# made of them, in the build's seeds/NAME), where there are any. Only the parsers are compiled, not the whole core, whose other
# parts need nothing from outside.
cmake_minimum_required(VERSION 3.25)
project(vecext_fuzz LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

if(NOT CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  message(FATAL_ERROR "fuzzing needs clang: -DCMAKE_CXX_COMPILER=clang++-16")
endif()
add_compile_options(-O1 -g1 -Wall -Wextra -Werror -fno-omit-frame-pointer -ffp-contract=off -Wno-source-uses-openmp
                    -fsanitize=fuzzer-no-link,address,undefined,float-cast-overflow -fno-sanitize-recover=all)
add_link_options(-fsanitize=fuzzer,address,undefined)

include(${CMAKE_CURRENT_SOURCE_DIR}/../../cmake/messages.cmake)

set(core ${CMAKE_CURRENT_SOURCE_DIR}/../../src/core)
file(GLOB VECEXT_PARSER_SOURCES CONFIGURE_DEPENDS ${core}/text/*.cpp ${core}/embed/*.cpp ${core}/filter/*.cpp
     ${core}/bm25/*.cpp ${core}/quantizer/*.cpp ${core}/rabitq/*.cpp ${core}/postings/*.cpp ${core}/packed/*.cpp
     ${core}/multivector/*.cpp)
# portable_kernels.cpp stands in for these.
list(FILTER VECEXT_PARSER_SOURCES EXCLUDE REGEX "_(avx2|avx512|neon|neon_dot)\\.cpp$|/(code|lane|level|score|walk)_kernels\\.cpp$")
find_package(ICU REQUIRED COMPONENTS uc)
# Kernels have macros of their own, so they are compiled apart.
set(kernels ${VECEXT_PARSER_SOURCES})
list(FILTER kernels INCLUDE REGEX "_portable\\.cpp$")
list(REMOVE_ITEM VECEXT_PARSER_SOURCES ${kernels})
add_library(vecext_parsers OBJECT ${kernels} ${core}/kernels/portable.cpp portable_kernels.cpp one_thread.cpp)
unity_sources(vecext_parsers parsers ${VECEXT_PARSER_SOURCES} ${core}/status.cpp ${core}/arena.cpp ${core}/dense.cpp
              ${core}/sparse.cpp ${core}/sparse_limits.cpp ${core}/sparse_binary.cpp
              ${core}/hnsw/distance.cpp ${core}/hnsw/node_layout.cpp)
target_link_libraries(vecext_parsers PUBLIC libstemmer.a libmurmurhash.a ICU::uc)
target_include_directories(vecext_parsers PUBLIC ${core}/../../include ${core}/..)

# Of the sidecar, what reads the bodies of requests, and formulas.
set(cluster ${CMAKE_CURRENT_SOURCE_DIR}/../../cluster)
find_package(simdjson REQUIRED)
file(GLOB VECEXT_REST_SOURCES CONFIGURE_DEPENDS ${cluster}/api/rest/decode*.cpp ${cluster}/model/*.cpp
     ${cluster}/tracing/*.cpp ${cluster}/collection/query/formula/*.cpp ${core}/ranking/decay.cpp)
add_library(vecext_rest OBJECT)
unity_sources(vecext_rest rest ${VECEXT_REST_SOURCES} ${cluster}/api/rest/json_reader.cpp
            ${cluster}/api/rest/json_syntax.cpp ${cluster}/postgres/nul_escape.cpp ${cluster}/postgres/sql_text.cpp
            ${cluster}/config/typos.cpp ${cluster}/api/rest/asked_keys.cpp ${cluster}/api/common/nested_index.cpp
            ${cluster}/config/tracing.cpp ${cluster}/api/common/short_body.cpp
            ${cluster}/api/rest/json_writer.cpp ${cluster}/api/rest/url.cpp ${cluster}/api/common/json_text.cpp
            ${cluster}/api/common/inference.cpp ${cluster}/api/common/languages.cpp ${cluster}/api/common/older_searches.cpp
            ${cluster}/api/common/vector_rules.cpp ${cluster}/api/common/violations.cpp)
target_include_directories(vecext_rest PUBLIC ${cluster})
target_link_libraries(vecext_rest PUBLIC vecext_parsers simdjson::simdjson)

# And what reads its messages. Those are compiled as they are: they are not what is tried.
find_package(Protobuf REQUIRED)
set(proto_dir ${cluster}/api/grpc/proto)
foreach(stem collections json_with_int points qdrant_common)
  list(APPEND protos ${proto_dir}/${stem}.proto)
endforeach()
add_library(grpc_messages STATIC)
target_messages(grpc_messages ${protos})
add_library(wire_messages STATIC)
target_messages(wire_messages ${cluster}/shard/wire/shards.proto ${cluster}/shard/wire/inspection.proto)
add_library(journal_messages STATIC)
target_messages(journal_messages ${cluster}/shard/journal/journal.proto)
add_library(replica_messages STATIC)
target_messages(replica_messages ${cluster}/replication/replicas.proto)
set_target_properties(grpc_messages replica_messages wire_messages journal_messages PROPERTIES COMPILE_OPTIONS "")
file(GLOB VECEXT_GRPC_SOURCES CONFIGURE_DEPENDS ${cluster}/api/grpc/decode*.cpp)
add_library(vecext_grpc OBJECT)
unity_sources(vecext_grpc grpc ${VECEXT_GRPC_SOURCES} ${cluster}/api/grpc/encode_payload.cpp
            ${cluster}/api/grpc/method.cpp ${cluster}/api/grpc/place.cpp ${cluster}/api/grpc/unknown_numbers.cpp)
target_compile_options(vecext_grpc PUBLIC -Wno-deprecated-declarations)
target_link_libraries(vecext_grpc PUBLIC vecext_rest grpc_messages)

# Encodes a fuzzer's seeds, which are messages as text in files TYPE.txtpb or TYPE.NAME.txtpb.
function(add_seeds name package folder)
  file(GLOB texts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}/*.txtpb)
  file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/seeds/${name})
  foreach(text ${texts})
    get_filename_component(type ${text} NAME_WE)
    get_filename_component(stem ${text} NAME_WLE)
    set(seed ${CMAKE_CURRENT_BINARY_DIR}/seeds/${name}/${stem})
    add_custom_command(OUTPUT ${seed} DEPENDS ${text} ${ARGN}
                       COMMAND protobuf::protoc --proto_path=${folder} --encode=${package}.${type} ${ARGN} <${text} >${seed})
    list(APPEND seeds ${seed})
  endforeach()
  add_custom_target(${name}_seeds ALL DEPENDS ${seeds})
endfunction()

add_seeds(grpc_body qdrant ${proto_dir} ${protos})
add_seeds(journal vecext.shard.journal ${cluster}/shard/journal ${cluster}/shard/journal/journal.proto)
add_seeds(replication vecext.replication.pb ${cluster}/replication ${cluster}/replication/replicas.proto)
add_seeds(shard_wire vecext.wire.pb ${cluster}/shard/wire ${cluster}/shard/wire/shards.proto)

file(GLOB VECEXT_FUZZ_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_fuzz.cpp)
foreach(source ${VECEXT_FUZZ_SOURCES})
  get_filename_component(target ${source} NAME_WE)
  add_executable(${target} ${source})
  target_link_libraries(${target} PRIVATE vecext_parsers)
  if(target MATCHES "^rest_")
    target_link_libraries(${target} PRIVATE vecext_rest)
  elseif(target MATCHES "^grpc_")
    target_link_libraries(${target} PRIVATE vecext_rest vecext_grpc)
  elseif(target STREQUAL "shard_wire_fuzz")
    file(GLOB codecs CONFIGURE_DEPENDS ${cluster}/shard/wire/*.cpp)
    unity_sources(${target} wire ${codecs})
    find_package(PkgConfig REQUIRED)
    pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
    target_link_libraries(${target} PRIVATE vecext_rest wire_messages PkgConfig::PQ)
  elseif(target STREQUAL "journal_fuzz")
    target_sources(${target} PRIVATE ${cluster}/shard/journal/journal_codec.cpp)
    target_link_libraries(${target} PRIVATE vecext_rest journal_messages)
  elseif(target STREQUAL "replication_fuzz")
    target_sources(${target} PRIVATE ${cluster}/replication/codec.cpp ${cluster}/shard/replica/history.cpp)
    target_link_libraries(${target} PRIVATE vecext_rest replica_messages)
  elseif(target STREQUAL "snapshot_fuzz")
    file(GLOB readers CONFIGURE_DEPENDS ${cluster}/snapshot/qdrant/*.cpp ${cluster}/snapshot/tar_*.cpp)
    unity_sources(${target} snapshot ${readers} ${cluster}/snapshot/refusals.cpp ${cluster}/base/files/bytes.cpp
                  ${cluster}/base/files/file.cpp ${cluster}/base/files/headroom.cpp ${cluster}/api/http/multipart.cpp)
    target_link_libraries(${target} PRIVATE vecext_rest fmt lz4 cbor)
  elseif(target STREQUAL "bolt_file_fuzz")
    target_sources(${target} PRIVATE ${cluster}/consensus/bolt_file.cpp)
    target_include_directories(${target} PRIVATE ${cluster})
  elseif(target STREQUAL "cluster_state_fuzz")
    unity_sources(${target} state ${cluster}/consensus/state_encode.cpp ${cluster}/consensus/state_decode.cpp)
    target_link_libraries(${target} PRIVATE vecext_rest)
  endif()
endforeach()
