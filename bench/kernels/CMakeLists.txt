# Peers are compiled with the flags that serve them best: hnswlib as its own
# build does (-Ofast and the instruction set), once per set, so that its widest
# kernels and ours run in one process.
find_path(HNSWLIB_INCLUDE_DIR hnswlib/space_l2.h REQUIRED)

function(add_peer name source)
  add_library(${name} OBJECT ${source})
  target_compile_options(${name} PRIVATE ${ARGN})
  target_include_directories(${name} SYSTEM PRIVATE ${HNSWLIB_INCLUDE_DIR})
endfunction()

add_peer(peer_naive naive.cpp -O3 -DPEER=naive)
add_peer(peer_naive_fast naive.cpp -Ofast -mavx2 -mfma -DPEER=naive_fast)
add_peer(peer_hnswlib_avx hnswlib_kernels.cpp -Ofast -mavx2 -mfma -DPEER=hnswlib_avx)
add_peer(peer_hnswlib_avx512 hnswlib_kernels.cpp -Ofast -mavx2 -mfma -mavx512f -DPEER=hnswlib_avx512)

add_executable(kernels_bench kernels_bench.cpp ratio_table.cpp read_loop.cpp)
target_compile_options(kernels_bench PRIVATE -O2 ${VECEXT_WARNINGS})
target_link_libraries(kernels_bench PRIVATE vecext_core peer_naive peer_naive_fast peer_hnswlib_avx peer_hnswlib_avx512
                      benchmark::benchmark)

add_executable(quantizer_bench quantizer_bench.cpp ratio_table.cpp)
target_compile_options(quantizer_bench PRIVATE -O2 ${VECEXT_WARNINGS})
target_link_libraries(quantizer_bench PRIVATE vecext_core benchmark::benchmark)
