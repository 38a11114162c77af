# The product's kinds of targets: component (a folder of lib/goakt), libgoakt itself, program.
#
# One process must hold one runtime. So whatever runs a node (goaktd, plugins, benchmarks) links
# libgoakt, and only unit tests and goaktctl link components directly. A component says where it
# stands:
#   (nothing)       part of libgoakt
#   NOT_IN_LIBRARY  outside, links what it needs statically (goaktctl's side)
#   ON_LIBRARY      outside, above the runtime: what is in libgoakt it gets from there (admin, daemon)
include_guard(GLOBAL)

define_property(TARGET PROPERTY GOAKT_PLACE)

# The targets behind names of components; `on_library`: names inside libgoakt become libgoakt.
function(goakt_resolve out on_library)
  set(targets "")
  foreach(name IN LISTS ARGN)
    string(REGEX REPLACE "^goakt::" "" plain ${name})
    string(REPLACE "/" "_" plain ${plain})
    set(target goakt_${plain})
    if(NOT TARGET ${target})
      list(APPEND targets ${name})  # a package's target, or a component without sources yet
      if(NOT TARGET ${name})
        message(VERBOSE "goakt: no target ${name} (yet)")
        list(POP_BACK targets)
      endif()
      continue()
    endif()
    get_target_property(place ${target} GOAKT_PLACE)
    if(on_library AND place STREQUAL "IN_LIBRARY")
      set(target goakt_shared)
    endif()
    list(APPEND targets ${target})
  endforeach()
  list(REMOVE_DUPLICATES targets)
  set(${out} ${targets} PARENT_SCOPE)
endfunction()

# goakt_component(NAME actor            the folder under lib/goakt, e.g. admin/client
#                 [SOURCES ...]         default: *.cc and internal/*.cc of the folder
#                 [DEPENDS base ...]    components (the arrows of docs/layers.txt)
#                 [EXTERNAL ...]        packages that only .cc files use
#                 [PUBLIC_EXTERNAL ...] packages that our public headers include
#                 [PROTOS ...]          .proto files, relative to the folder
#                 [NOT_IN_LIBRARY | ON_LIBRARY])
function(goakt_component)
  cmake_parse_arguments(arg "NOT_IN_LIBRARY;ON_LIBRARY" "NAME"
                        "SOURCES;DEPENDS;EXTERNAL;PUBLIC_EXTERNAL;PROTOS" ${ARGN})
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "goakt_component(${arg_NAME}): what is ${arg_UNPARSED_ARGUMENTS}?")
  endif()
  if(NOT arg_SOURCES)
    file(GLOB arg_SOURCES CONFIGURE_DEPENDS *.cc internal/*.cc)
  endif()

  string(REPLACE "/" "_" plain ${arg_NAME})
  set(target goakt_${plain})
  set(scope PUBLIC)
  if(arg_SOURCES)
    add_library(${target} STATIC ${arg_SOURCES})
    goakt_compile(${target})
    target_link_libraries(${target} PRIVATE ${arg_EXTERNAL})
  else()
    set(scope INTERFACE)
    add_library(${target} INTERFACE)
  endif()

  set(place IN_LIBRARY)
  if(arg_ON_LIBRARY)
    set(place ON_LIBRARY)
  elseif(arg_NOT_IN_LIBRARY)
    set(place NOT_IN_LIBRARY)
  endif()
  set_target_properties(${target} PROPERTIES GOAKT_PLACE ${place})

  goakt_resolve(depends ${arg_ON_LIBRARY} ${arg_DEPENDS})
  target_link_libraries(${target} ${scope} ${depends} ${arg_PUBLIC_EXTERNAL})
  target_include_directories(${target} ${scope} ${PROJECT_SOURCE_DIR}/lib
                                               ${PROJECT_BINARY_DIR}/include)
  add_dependencies(${target} goakt_generated_headers)
  if(arg_PROTOS)
    goakt_protobuf(${target} ${arg_PROTOS})
    goakt_protobuf_unity(${target})
  endif()

  if(place STREQUAL "IN_LIBRARY")
    set_property(GLOBAL APPEND PROPERTY GOAKT_LIBRARY_COMPONENTS ${target})
    set_property(GLOBAL APPEND PROPERTY GOAKT_LIBRARY_EXTERNAL ${arg_EXTERNAL})
    set_property(GLOBAL APPEND PROPERTY GOAKT_LIBRARY_PUBLIC_EXTERNAL ${arg_PUBLIC_EXTERNAL})
  endif()
endfunction()

# Compiles the code that protoc generates for the target as one file. CMake's unity build cannot do
# that, because each of these sources defines two static variables with the same names.
function(goakt_protobuf_unity target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "[.]pb[.]cc$")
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

# libgoakt.so of all components so far (a static libgoakt.a with BUILD_SHARED_LIBS=OFF).
# goakt-headers.cmake lists its installed headers.
function(goakt_library)
  get_property(components GLOBAL PROPERTY GOAKT_LIBRARY_COMPONENTS)
  get_property(external GLOBAL PROPERTY GOAKT_LIBRARY_EXTERNAL)
  get_property(public_external GLOBAL PROPERTY GOAKT_LIBRARY_PUBLIC_EXTERNAL)
  list(REMOVE_DUPLICATES external)
  list(REMOVE_DUPLICATES public_external)

  add_library(goakt_shared)  # shared or static: BUILD_SHARED_LIBS
  # Calls inside the library go straight to their target; nobody interposes our functions.
  target_link_options(goakt_shared PRIVATE LINKER:-Bsymbolic-functions)
  add_library(goakt::goakt ALIAS goakt_shared)
  foreach(component IN LISTS components)
    get_target_property(type ${component} TYPE)
    if(type STREQUAL "STATIC_LIBRARY")
      # The objects themselves, so that registrations by static objects are never dropped.
      target_sources(goakt_shared PRIVATE $<TARGET_OBJECTS:${component}>)
    endif()
  endforeach()
  set_target_properties(goakt_shared PROPERTIES
    OUTPUT_NAME goakt EXPORT_NAME goakt LINKER_LANGUAGE CXX
    VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR})
  set(build_id ${PROJECT_BINARY_DIR}/include/goakt/base/build_id.h)
  foreach(proto goakt/durable/activities/activity.proto goakt/durable/storage/delivery_failed.proto)
    goakt_public_protobuf(proto_header ${proto})
    list(APPEND proto_headers ${proto_header})
    list(APPEND public_protos ${PROJECT_SOURCE_DIR}/lib/${proto})
  endforeach()
  goakt_build_id(${build_id} ${GOAKT_PLUGIN_HEADERS} ${public_protos})
  add_custom_target(goakt_generated_headers DEPENDS ${build_id} ${proto_headers})
  target_sources(goakt_shared PUBLIC
    FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}/lib ${PROJECT_BINARY_DIR}/include
    FILES ${GOAKT_LIBRARY_HEADERS} ${build_id} ${proto_headers})
  target_compile_features(goakt_shared PUBLIC cxx_std_20)
  target_link_libraries(goakt_shared PUBLIC ${public_external} PRIVATE ${external})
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
  find_package(Protobuf REQUIRED)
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

# Links components, taking care that no process gets the runtime twice.
function(goakt_link target)
  set(on_library FALSE)
  foreach(name IN LISTS ARGN)
    string(REGEX REPLACE "^goakt::" "" plain ${name})
    string(REPLACE "/" "_" plain ${plain})
    if(plain STREQUAL "goakt" OR plain STREQUAL "goakt_shared")
      set(on_library TRUE)
    elseif(TARGET goakt_${plain})
      get_target_property(place goakt_${plain} GOAKT_PLACE)
      if(place STREQUAL "ON_LIBRARY")
        set(on_library TRUE)
      endif()
    endif()
  endforeach()
  goakt_resolve(targets ${on_library} ${ARGN})
  target_link_libraries(${target} PRIVATE ${targets})
endfunction()
