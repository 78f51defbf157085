# messages.cmake: compiles .proto files into a target.
include_guard(GLOBAL)
include(${CMAKE_CURRENT_LIST_DIR}/unity.cmake)

set(VECEXT_MESSAGES_DIR ${CMAKE_CURRENT_BINARY_DIR}/grpc_messages)
file(MAKE_DIRECTORY ${VECEXT_MESSAGES_DIR})

# Files with many messages that are rarely sent. Protobuf's reflection reads and writes
# them, which needs much less generated code.
set(VECEXT_RARE_MESSAGES collections)

# Adds the code of .proto files to a target. GROUP names their unity file. x.proto is included as "x.pb.h".
function(target_messages target group)
  set(out ${VECEXT_MESSAGES_DIR})
  set(sources "")
  set(unit "")
  foreach(proto ${ARGN})
    get_filename_component(stem ${proto} NAME_WE)
    get_filename_component(folder ${proto} DIRECTORY)
    set(mode "")
    if(stem IN_LIST VECEXT_RARE_MESSAGES AND VECEXT_USE_UNITY)
      set(mode "code_size:")
    endif()
    add_custom_command(OUTPUT ${out}/${stem}.pb.cc ${out}/${stem}.pb.h DEPENDS ${ARGN}
                       COMMAND protobuf::protoc --proto_path=${folder} --cpp_out=${mode}${out} ${proto})
    list(APPEND sources ${out}/${stem}.pb.cc)
    # protoc gives two static tables the same names in every file.
    foreach(name schemas file_default_instances)
      string(APPEND unit "#undef ${name}\n#define ${name} ${name}_of_${stem}\n")
    endforeach()
    string(APPEND unit "#include \"${stem}.pb.cc\"\n")
  endforeach()

  if(VECEXT_USE_UNITY)
    # Protobuf's own header has a member "schemas", so it comes before the macros.
    file(CONFIGURE OUTPUT ${out}/${group}_unity.cc
         CONTENT "#include <google/protobuf/generated_message_reflection.h>\n${unit}")
    set_source_files_properties(${sources} PROPERTIES HEADER_FILE_ONLY ON)
    list(APPEND sources ${out}/${group}_unity.cc)
  endif()
  # Generated code is not held to our warnings. What copies vectors is in the library, so -O1 is enough.
  set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS "-w;-O1;-g0")
  if(VECEXT_SANITIZER STREQUAL "address")
    # That code is not under test. ThreadSanitizer, however, must see its atomics.
    set_property(SOURCE ${sources} APPEND PROPERTY COMPILE_OPTIONS -O0 -fno-sanitize=all)
  endif()
  target_sources(${target} PRIVATE ${sources})
  target_include_directories(${target} SYSTEM PUBLIC ${out})
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf)
endfunction()
