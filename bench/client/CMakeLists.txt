# The client that measures a PostgreSQL server, ours or pgvector's.
pkg_check_modules(PQ IMPORTED_TARGET libpq)
if(NOT PQ_FOUND)
  message(STATUS "libpq is missing: no client")
  return()
endif()

add_executable(vecext-bench-client client_main.cpp connection.cpp target.cpp vector_wire.cpp load.cpp
  index_build.cpp search.cpp examples.cpp filter.cpp insert.cpp scan.cpp pages.cpp)
target_compile_options(vecext-bench-client PRIVATE ${VECEXT_WARNINGS})
target_link_libraries(vecext-bench-client PRIVATE vecext_bench_report PkgConfig::PQ)
