# The fuzzers, as a part of the build in test/sanitize. run.sh builds and runs them.
#
# Every NAME_fuzz.cpp is a target. It starts from the files of corpus/NAME, or from what the build
# makes of them in seeds/NAME.
find_package(Protobuf REQUIRED)
set(cluster ${repo}/cluster)
add_compile_options(${VECEXT_WARNINGS} -Wno-deprecated-declarations -ffp-contract=off)
add_link_options(-fsanitize=fuzzer)

add_custom_target(fuzzers)
file(GLOB sources CONFIGURE_DEPENDS *_fuzz.cpp)
foreach(source ${sources})
  get_filename_component(target ${source} NAME_WE)
  add_executable(${target} ${source})
  add_dependencies(fuzzers ${target})
  target_include_directories(${target} PRIVATE ${repo}/src)
  # A fuzzer of the core need not wait for vecextd's libraries.
  file(STRINGS ${source} cluster_headers REGEX "^#include \".*/")
  list(FILTER cluster_headers EXCLUDE REGEX "\"(vecext|core|\\.\\.)/")
  if(cluster_headers)
    target_link_libraries(${target} PRIVATE sidecar)
    target_compile_definitions(${target} PRIVATE NDEBUG)
  else()
    target_link_libraries(${target} PRIVATE vecext_core)
  endif()
endforeach()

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
  add_custom_target(${name}_seeds DEPENDS ${seeds})
  add_dependencies(${name}_fuzz ${name}_seeds)
endfunction()

file(GLOB protos ${cluster}/api/grpc/proto/*.proto)
add_seeds(grpc_body qdrant ${cluster}/api/grpc/proto ${protos})
add_seeds(journal vecext.shard.journal ${cluster}/shard/journal ${cluster}/shard/journal/journal.proto)
add_seeds(replication vecext.replication.pb ${cluster}/replication ${cluster}/replication/replicas.proto)
add_seeds(shard_wire vecext.wire.pb ${cluster}/shard/wire ${cluster}/shard/wire/shards.proto)
