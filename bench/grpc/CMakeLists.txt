# The client that measures the sidecar, or any server of Qdrant's gRPC API.
find_package(Protobuf QUIET)
pkg_check_modules(GRPC QUIET IMPORTED_TARGET grpc++)
if(NOT Protobuf_FOUND OR NOT GRPC_FOUND)
  message(STATUS "Protobuf or gRPC is missing: no gRPC client")
  return()
endif()

set(proto_dir ${CMAKE_CURRENT_SOURCE_DIR}/../../cluster/api/grpc/proto)
set(generated)
foreach(stem collections json_with_int points qdrant_common)
  list(APPEND protos ${proto_dir}/${stem}.proto)
  list(APPEND generated ${CMAKE_CURRENT_BINARY_DIR}/${stem}.pb.cc ${CMAKE_CURRENT_BINARY_DIR}/${stem}.pb.h)
endforeach()
add_custom_command(OUTPUT ${generated} DEPENDS ${protos}
  COMMAND protobuf::protoc --proto_path=${proto_dir} --cpp_out=${CMAKE_CURRENT_BINARY_DIR} ${protos})
add_library(bench_grpc_messages STATIC ${generated})
target_compile_options(bench_grpc_messages PRIVATE -w)
target_include_directories(bench_grpc_messages SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(bench_grpc_messages PUBLIC protobuf::libprotobuf)

add_executable(vecext-bench-grpc grpc_main.cpp grpc_connection.cpp grpc_load.cpp grpc_search.cpp)
target_compile_options(vecext-bench-grpc PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext-bench-grpc PRIVATE bench_grpc_messages vecext_bench_report PkgConfig::GRPC)
