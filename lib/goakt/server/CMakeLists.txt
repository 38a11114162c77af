find_package(CLI11 CONFIG REQUIRED)
find_library(GOAKT_CJOSE cjose REQUIRED)
goakt_component(NAME server EXCEPT admin/client UNITS admin DEPENDS node
                EXTERNAL CLI11::CLI11 fmt::fmt OpenSSL::SSL protobuf::libprotobuf ${GOAKT_CJOSE} ${GOAKT_RE2}
                         ${CMAKE_DL_LIBS})
target_compile_definitions(goakt_server PRIVATE GOAKT_VERSION="${PROJECT_VERSION}")
add_subdirectory(admin/client)

# docs/openapi.yaml and its schemas become part of the program.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
set(openapi ${PROJECT_SOURCE_DIR}/docs/openapi.yaml)
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/openapi.cc)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/embed_openapi.py ${openapi} ${embedded}
  DEPENDS ${openapi} ${PROJECT_SOURCE_DIR}/scripts/embed_openapi.py
  COMMENT "openapi.yaml" VERBATIM)

# So do the built files of the web console, which are committed, so that this needs no Node.js.
file(GLOB console_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/ui/dist/*)
set(embedded_console ${CMAKE_CURRENT_BINARY_DIR}/console_files.cc)
add_custom_command(
  OUTPUT ${embedded_console}
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/embed_console.py ${embedded_console} ${console_files}
  DEPENDS ${console_files} ${PROJECT_SOURCE_DIR}/scripts/embed_console.py
  COMMENT "ui/dist" VERBATIM)

# Without a target of their own, these commands would wait for all that the server links.
add_custom_target(goakt_embedded_files DEPENDS ${embedded} ${embedded_console})
add_dependencies(goakt_server goakt_embedded_files)
target_sources(goakt_server PRIVATE ${embedded} ${embedded_console})
