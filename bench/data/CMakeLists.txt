# Vectors, files, exact search, and the program that makes data sets.
pkg_check_modules(HDF5 IMPORTED_TARGET hdf5)

add_library(vecext_bench_data STATIC metric.cpp mixture.cpp exact_search.cpp files.cpp hdf5_file.cpp)
target_include_directories(vecext_bench_data PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/..)
target_compile_options(vecext_bench_data PRIVATE ${VECEXT_WARNINGS} -ffp-contract=off)
target_link_libraries(vecext_bench_data PUBLIC OpenMP::OpenMP_CXX)
if(HDF5_FOUND)
  target_compile_definitions(vecext_bench_data PRIVATE VECEXT_BENCH_HDF5)
  target_link_libraries(vecext_bench_data PRIVATE PkgConfig::HDF5)
else()
  message(STATUS "libhdf5 is missing: HDF5 files cannot be read")
endif()

add_executable(vecext-bench-data data_main.cpp)
target_compile_options(vecext-bench-data PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext-bench-data PRIVATE vecext_bench_report)
