# The library dashboard_files: the files of built/, compressed. It needs no Node.
enable_language(ASM)
find_program(VECEXT_GZIP gzip REQUIRED)

set(built ${CMAKE_CURRENT_SOURCE_DIR}/built)
file(GLOB names CONFIGURE_DEPENDS RELATIVE ${built} ${built}/*)
set(lines "")
set(packed "")
foreach(name ${names})
	set(output ${CMAKE_CURRENT_BINARY_DIR}/${name}.gz)
	add_custom_command(OUTPUT ${output} DEPENDS ${built}/${name} VERBATIM
		COMMAND ${VECEXT_GZIP} -9 --no-name --stdout ${built}/${name} > ${output})
	string(APPEND lines "embed \"${name}\"\n")
	list(APPEND packed ${output})
endforeach()
file(CONFIGURE OUTPUT names.inc CONTENT "${lines}")

add_library(dashboard_files STATIC files.S)
target_include_directories(dashboard_files PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
set_source_files_properties(files.S PROPERTIES OBJECT_DEPENDS "${packed}")
