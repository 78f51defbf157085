# vecext-gpu, with its shaders compiled in. It needs neither the core library nor PostgreSQL.
cmake_minimum_required(VERSION 3.25)
project(vecext_gpu LANGUAGES CXX)
include(../cmake/warnings.cmake)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")

find_package(Vulkan 1.3)
if(NOT Vulkan_FOUND OR NOT Vulkan_GLSLANG_VALIDATOR_EXECUTABLE)
  message(FATAL_ERROR "vecext-gpu needs Vulkan 1.3 and glslangValidator. On Debian and Ubuntu, run: make deps-gpu")
endif()

foreach(shader leaf cut)
  set(source ${CMAKE_CURRENT_SOURCE_DIR}/shaders/${shader}.comp)
  add_custom_command(OUTPUT ${shader}.words DEPENDS ${source} shaders/pass.glsl VERBATIM
                     COMMAND Vulkan::glslangValidator --quiet --target-env vulkan1.2 -x -o ${shader}.words ${source})
endforeach()
configure_file(shaders.cpp.in shaders.cpp COPYONLY)

add_executable(vecext-gpu main.cpp device_choice.cpp device.cpp pass.cpp leaf_pipeline.cpp
               ${CMAKE_CURRENT_BINARY_DIR}/shaders.cpp leaf.words cut.words)
target_include_directories(vecext-gpu PRIVATE . ../include)
# Most fields of Vulkan's structures stay zero.
target_compile_options(vecext-gpu PRIVATE ${VECEXT_WARNINGS} -Wno-missing-field-initializers)
target_link_libraries(vecext-gpu PRIVATE Vulkan::Vulkan)
