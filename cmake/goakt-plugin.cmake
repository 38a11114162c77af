# goakt_protobuf and goakt_add_plugin: used by this project and installed for plugins built outside.
include_guard(GLOBAL)

set(GOAKT_PRECOMPILED_HEADERS <goakt/goakt.h> <google/protobuf/wrappers.pb.h>
    CACHE INTERNAL "The headers on which the sources of plugins spend most of their time")

# goakt_protobuf(target a.proto ... [PROTO_PATH folder ...]): adds the generated code of .proto files to
# a target. It compiles without the target's warnings, and has the comments of the files, which a node
# shows in its OpenAPI document.
#
# The name of a file in #include "a.pb.h", and in the imports of other .proto files, begins at the first
# folder of PROTO_PATH that contains it, else at the current folder; at its own folder if it is outside
# of all of these. PROTO_PATH is what protoc calls --proto_path.
function(goakt_protobuf target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "PROTO_PATH")
  set(roots "")
  foreach(root IN LISTS arg_PROTO_PATH ITEMS ${CMAKE_CURRENT_SOURCE_DIR})
    cmake_path(ABSOLUTE_PATH root BASE_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} NORMALIZE)
    list(APPEND roots ${root})
  endforeach()
  set(files "")
  foreach(file IN LISTS arg_UNPARSED_ARGUMENTS)
    cmake_path(ABSOLUTE_PATH file BASE_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} NORMALIZE)
    list(APPEND files ${file})
    goakt_proto_root(root ${file} ${roots})
    if(NOT root)
      cmake_path(GET file PARENT_PATH root)
      list(APPEND roots ${root})
    endif()
  endforeach()

  set(out ${CMAKE_CURRENT_BINARY_DIR}/protobuf)
  file(MAKE_DIRECTORY ${out})
  list(TRANSFORM roots PREPEND --proto_path= OUTPUT_VARIABLE proto_paths)
  foreach(file IN LISTS files)
    goakt_proto_root(root ${file} ${roots})
    cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${root} OUTPUT_VARIABLE name)
    cmake_path(REMOVE_EXTENSION name LAST_ONLY OUTPUT_VARIABLE stem)
    # Another target of this folder may use the same file, such as a test of the plugin.
    get_source_file_property(user ${out}/${stem}.pb.cc GOAKT_USER)
    if(user)
      if(CMAKE_GENERATOR MATCHES "Makefiles")  # which would run protoc for both at once
        add_dependencies(${target} ${user})
      endif()
    else()
      add_custom_command(
        OUTPUT ${out}/${stem}.pb.cc ${out}/${stem}.pb.h
        COMMAND protobuf::protoc ${proto_paths} --cpp_out=${out} --include_source_info
                --descriptor_set_out=${out}/${stem}.pb.desc ${file}
        COMMAND ${CMAKE_COMMAND} -DNAME=${name} -DSET=${out}/${stem}.pb.desc -DSOURCE=${out}/${stem}.pb.cc
                -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/goakt-proto-comments.cmake
        DEPENDS ${files}  # they may import each other
        COMMENT "protoc ${name}"
        VERBATIM)
      set_source_files_properties(${out}/${stem}.pb.cc PROPERTIES GOAKT_USER ${target})
    endif()
    target_sources(${target} PRIVATE ${out}/${stem}.pb.cc ${out}/${stem}.pb.h)
    set_source_files_properties(${out}/${stem}.pb.cc PROPERTIES COMPILE_OPTIONS -w)
  endforeach()
  target_include_directories(${target} SYSTEM PUBLIC $<BUILD_INTERFACE:${out}>)
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf)
endfunction()

# Sets `result` to the first of the folders that contains the file, or to nothing.
function(goakt_proto_root result file)
  set(${result} "" PARENT_SCOPE)
  foreach(root IN LISTS ARGN)
    cmake_path(IS_PREFIX root ${file} contains)
    if(contains)
      set(${result} ${root} PARENT_SCOPE)
      return()
    endif()
  endforeach()
endfunction()

# goakt_add_plugin(NAME bank SOURCES ... [PROTOS ...] [PROTO_PATH ...] [LINK ...] [PRECOMPILE]): a shared
# object that `goaktd --plugins.load=FILE` loads. It links libgoakt.so, never the runtime a second time.
# PROTOS and PROTO_PATH are those of goakt_protobuf. PRECOMPILE compiles the headers of goakt and protobuf
# once, which makes the first build longer and halves the time of each small source.
function(goakt_add_plugin)
  cmake_parse_arguments(arg "PRECOMPILE" "NAME" "SOURCES;PROTOS;PROTO_PATH;LINK" ${ARGN})
  add_library(${arg_NAME} MODULE ${arg_SOURCES})
  set_target_properties(${arg_NAME} PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden
                                               VISIBILITY_INLINES_HIDDEN ON)
  target_link_libraries(${arg_NAME} PRIVATE goakt::goakt ${arg_LINK})
  if(arg_PROTOS)
    goakt_protobuf(${arg_NAME} ${arg_PROTOS} PROTO_PATH ${arg_PROTO_PATH})
  endif()
  if(PROJECT_NAME STREQUAL "goakt")  # an example or a test of this project
    goakt_compile(${arg_NAME} goakt_runtime_pch)
    set_target_properties(${arg_NAME} PROPERTIES
                          LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/plugins)
  elseif(arg_PRECOMPILE)
    target_precompile_headers(${arg_NAME} PRIVATE ${GOAKT_PRECOMPILED_HEADERS})
  endif()
  set_property(GLOBAL APPEND PROPERTY GOAKT_PRODUCT ${arg_NAME})
endfunction()
