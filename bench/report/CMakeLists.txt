# Options, clocks, recall and the lines that bench/run turns into tables.
add_library(vecext_bench_report STATIC options.cpp records.cpp clocks.cpp search_curve.cpp)
target_compile_options(vecext_bench_report PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext_bench_report PUBLIC vecext_bench_data)
