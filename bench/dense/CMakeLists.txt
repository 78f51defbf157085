# The core's search without PostgreSQL, as a library that systems.py loads.
add_library(vecext-bench-core MODULE core_search.cpp)
set_target_properties(vecext-bench-core PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_compile_options(vecext-bench-core PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext-bench-core PRIVATE vecext_core)
