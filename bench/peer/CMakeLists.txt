# Programs of others to measure beside ours. hnswlib is a header: it is compiled
# for this very CPU with the flags of its own build, so that it is at its best.
find_path(HNSWLIB_INCLUDE_DIR hnswlib/hnswlib.h)
if(NOT HNSWLIB_INCLUDE_DIR)
  message(STATUS "libhnswlib-dev is missing: no comparison with hnswlib")
  return()
endif()

find_package(Threads REQUIRED)
add_executable(vecext-bench-hnswlib hnswlib_main.cpp)
target_include_directories(vecext-bench-hnswlib SYSTEM PRIVATE ${HNSWLIB_INCLUDE_DIR})
target_compile_options(vecext-bench-hnswlib PRIVATE ${VECEXT_WARNINGS} -Ofast -march=native)
target_link_libraries(vecext-bench-hnswlib PRIVATE vecext_bench_report Threads::Threads)
