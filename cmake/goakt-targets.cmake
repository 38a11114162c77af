# The product's kinds of targets: component (a folder of lib/goakt), library and program.
#
# One process must hold one runtime. So whatever loads plugins or is loaded (goaktd, plugins) links the
# installed libraries, and only tests and goaktctl link components directly.
include_guard(GLOBAL)

# goakt_component(NAME actor              the static library goakt_actor, of all sources below the folder
#                 [PCH goakt_runtime_pch] the precompiled header, if the folder uses most of goakt.h
#                 [EXCEPT nats ...]       subfolders that belong to another target
#                 [UNITS "a|b" ...]       subfolders or modules that form a translation unit of their own
#                 [DEPENDS base ...]      components
#                 [EXTERNAL ...]          packages that only .cc files use
#                 [PUBLIC_EXTERNAL ...])  packages that our public headers include
#
# In a unity build, the other sources are one translation unit. Each further unit instantiates the same
# templates again, so UNITS is only for code that is linked alone or that takes more than a minute.
function(goakt_component)
  cmake_parse_arguments(arg "" "NAME;PCH" "EXCEPT;UNITS;DEPENDS;EXTERNAL;PUBLIC_EXTERNAL" ${ARGN})
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "goakt_component(${arg_NAME}): what is ${arg_UNPARSED_ARGUMENTS}?")
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
  foreach(folder IN LISTS arg_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "^${folder}/")
  endforeach()
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${arg_NAME})
  foreach(unit IN LISTS arg_UNITS)
    set(members ${sources})
    list(FILTER members INCLUDE REGEX "^(${unit})[/.]")
    string(REGEX MATCH "^[a-z_]+" name ${unit})
    set_source_files_properties(${members} PROPERTIES UNITY_GROUP ${name})
  endforeach()

  set(target goakt_${arg_NAME})
  add_library(${target} STATIC ${sources})
  goakt_compile(${target} ${arg_PCH})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP GOAKT_EXTERNAL "${arg_EXTERNAL}"
                                             GOAKT_PUBLIC_EXTERNAL "${arg_PUBLIC_EXTERNAL}")
  list(TRANSFORM arg_DEPENDS PREPEND goakt_)
  target_link_libraries(${target} PUBLIC ${arg_DEPENDS} ${arg_PUBLIC_EXTERNAL} PRIVATE ${arg_EXTERNAL})
  target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR}/lib ${PROJECT_BINARY_DIR}/include)
  add_dependencies(${target} goakt_generated_headers)
endfunction()

# goakt_embed_files(goakt_server goakt::admin::console_files FOLDER) defines that function, which returns
# the files below the folder; see base/formats/embedded_file.h. A changed file compiles only this function again.
function(goakt_embed_files target function folder)
  find_package(Python3 COMPONENTS Interpreter REQUIRED)
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${folder}/*)
  string(REPLACE "::" "_" name ${function})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  set(script ${PROJECT_SOURCE_DIR}/scripts/embed_files.py)
  add_custom_command(
    OUTPUT ${source}
    COMMAND ${Python3_EXECUTABLE} ${script} ${source} ${function} ${folder} ${files}
    DEPENDS ${files} ${script}
    COMMENT "${function}" VERBATIM)
  add_custom_target(${name} DEPENDS ${source})  # or the command would wait for what the target links
  add_dependencies(${target} ${name})
  target_sources(${target} PRIVATE ${source})
endfunction()

# Compiles the code that protoc generates for the target as one file. CMake's unity build cannot do
# that, because each of these sources defines two static variables with the same names.
function(goakt_protobuf_unity target)
  if(Protobuf_VERSION VERSION_GREATER_EQUAL 3.22)  # These names change from version to version.
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "[.]pb[.]cc$")
  add_custom_target(${target}_protobuf DEPENDS ${sources})  # or protoc would wait for what the target links
  add_dependencies(${target} ${target}_protobuf)
  set(text "#include <google/protobuf/generated_message_reflection.h>\n")  # uses these names too
  foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    string(APPEND text "#define schemas ${name}_schemas\n"
                       "#define file_default_instances ${name}_default_instances\n"
                       "#include \"${source}\"\n"
                       "#undef schemas\n#undef file_default_instances\n")
  endforeach()
  set(unity ${CMAKE_CURRENT_BINARY_DIR}/protobuf/unity.pb.cc)
  file(CONFIGURE OUTPUT ${unity} CONTENT "${text}")
  target_sources(${target} PRIVATE ${unity})
  set_source_files_properties(${sources} PROPERTIES HEADER_FILE_ONLY ON)
  set_source_files_properties(${unity} PROPERTIES COMPILE_OPTIONS -w OBJECT_DEPENDS "${sources}")
endfunction()

# goakt_library(NAME testkit FILE goakt-testkit COMPONENTS ...): the installed library goakt::NAME, whose
# target is FILE_library. BUILD_SHARED_LIBS decides whether it is shared.
function(goakt_library)
  cmake_parse_arguments(arg "" "NAME;FILE" "COMPONENTS" ${ARGN})
  string(REPLACE "-" "_" target ${arg_FILE}_library)
  add_library(${target})
  add_library(goakt::${arg_NAME} ALIAS ${target})
  foreach(component IN LISTS arg_COMPONENTS)
    # The objects themselves, so that registrations by static objects are never dropped.
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:goakt_${component}>)
    get_target_property(external goakt_${component} GOAKT_EXTERNAL)
    get_target_property(public_external goakt_${component} GOAKT_PUBLIC_EXTERNAL)
    target_link_libraries(${target} PUBLIC ${public_external} PRIVATE ${external})
  endforeach()
  # Calls inside the library go straight to their target; nobody interposes our functions.
  target_link_options(${target} PRIVATE LINKER:-Bsymbolic-functions)
  set_target_properties(${target} PROPERTIES
    OUTPUT_NAME ${arg_FILE} EXPORT_NAME ${arg_NAME} LINKER_LANGUAGE CXX INSTALL_RPATH "$ORIGIN"
    VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR})
endfunction()

# Gives libgoakt its headers: those that goakt-headers.cmake lists, and the generated ones.
function(goakt_library_headers)
  set(build_id ${PROJECT_BINARY_DIR}/include/goakt/base/build_id.h)
  foreach(proto goakt/durable/activities/activity.proto goakt/durable/storage/delivery_failed.proto)
    goakt_public_protobuf(proto_header ${proto})
    list(APPEND proto_headers ${proto_header})
    list(APPEND public_protos ${PROJECT_SOURCE_DIR}/lib/${proto})
  endforeach()
  goakt_build_id(${build_id} ${GOAKT_PLUGIN_HEADERS} ${public_protos})
  add_custom_target(goakt_generated_headers DEPENDS ${build_id} ${proto_headers})
  target_sources(goakt_library PUBLIC
    FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}/lib ${PROJECT_BINARY_DIR}/include
    FILES ${GOAKT_LIBRARY_HEADERS} ${build_id} ${proto_headers})
  target_compile_features(goakt_library PUBLIC cxx_std_20)
endfunction()

# The header with GOAKT_BUILD_ID, "goakt/base/build_id.h". The id changes when a declaration in one
# of the headers does; comments and layout do not count.
function(goakt_build_id output)
  set(list ${PROJECT_BINARY_DIR}/plugin-api.txt)
  list(JOIN ARGN "\n" lines)
  file(CONFIGURE OUTPUT ${list} CONTENT "${lines}\n")
  string(REGEX REPLACE "[.].*" "" compiler ${CMAKE_CXX_COMPILER_VERSION})
  # Only g++ can remove comments without expanding macros.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(GOAKT_GXX ${CMAKE_CXX_COMPILER})
  else()
    find_program(GOAKT_GXX g++ REQUIRED)
  endif()
  add_custom_command(
    OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} -DHEADERS=${list} -DOUTPUT=${output} -DCOMPILER=${GOAKT_GXX}
            -DSALT=${PROJECT_VERSION_MAJOR}/${CMAKE_CXX_COMPILER_ID}-${compiler}/${GOAKT_SANITIZE}
            -P ${PROJECT_SOURCE_DIR}/cmake/build-id.cmake
    DEPENDS ${list} ${ARGN} ${PROJECT_SOURCE_DIR}/cmake/build-id.cmake
    COMMENT "build id" VERBATIM)
endfunction()

# Generates the code of a .proto file of lib/ whose classes libgoakt exports, and sets `out` to its
# header. A source beside the file includes the .pb.cc.
function(goakt_public_protobuf out name)
  set(folder ${PROJECT_BINARY_DIR}/include)
  file(MAKE_DIRECTORY ${folder})
  cmake_path(REMOVE_EXTENSION name OUTPUT_VARIABLE stem)
  add_custom_command(
    OUTPUT ${folder}/${stem}.pb.h ${folder}/${stem}.pb.cc
    COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR}/lib
            --cpp_out=dllexport_decl=GOAKT_API:${folder} ${PROJECT_SOURCE_DIR}/lib/${name}
    DEPENDS ${PROJECT_SOURCE_DIR}/lib/${name}
    COMMENT "protoc ${name}" VERBATIM)
  set(${out} ${folder}/${stem}.pb.h PARENT_SCOPE)
endfunction()

# goakt_program(NAME goaktd [SOURCES ...] LINK daemon ... [INSTALL])
function(goakt_program)
  cmake_parse_arguments(arg "INSTALL" "NAME" "SOURCES;LINK" ${ARGN})
  if(NOT arg_SOURCES)
    file(GLOB arg_SOURCES CONFIGURE_DEPENDS *.cc */*.cc)
  endif()
  add_executable(${arg_NAME} ${arg_SOURCES})
  goakt_compile(${arg_NAME})
  goakt_link(${arg_NAME} ${arg_LINK})
  target_include_directories(${arg_NAME} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  file(RELATIVE_PATH to_library ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_LIBDIR})
  set_target_properties(${arg_NAME} PROPERTIES INSTALL_RPATH "$ORIGIN/${to_library}")
  if(arg_INSTALL)
    install(TARGETS ${arg_NAME} RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT ${arg_NAME})
  endif()
  set_property(GLOBAL APPEND PROPERTY GOAKT_PRODUCT ${arg_NAME})
endfunction()

# Links components, by the names of their folders, and other targets or libraries.
function(goakt_link target)
  foreach(name IN LISTS ARGN)
    if(TARGET goakt_${name})
      set(name goakt_${name})
    endif()
    target_link_libraries(${target} PRIVATE ${name})
  endforeach()
endfunction()
