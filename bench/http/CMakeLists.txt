# The client that measures the sidecar, or any server of Qdrant's REST API.
find_package(Boost QUIET)
if(NOT Boost_FOUND)
  message(STATUS "Boost is missing: no HTTP client")
  return()
endif()

add_executable(vecext-bench-http http_main.cpp http_connection.cpp http_load.cpp http_read.cpp http_queries.cpp
               http_groups.cpp http_mixed.cpp)
target_compile_options(vecext-bench-http PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext-bench-http PRIVATE vecext_bench_report Boost::headers)
