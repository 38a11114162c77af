find_package(CLI11 CONFIG REQUIRED)
find_library(GOAKT_CJOSE cjose REQUIRED)
find_library(GOAKT_SYSTEMD systemd REQUIRED)
goakt_component(NAME server PCH goakt_runtime_pch EXCEPT admin/client UNITS admin DEPENDS node
                EXTERNAL CLI11::CLI11 fmt::fmt OpenSSL::SSL protobuf::libprotobuf ${GOAKT_CJOSE} ${GOAKT_RE2}
                         ${GOAKT_SYSTEMD} ${CMAKE_DL_LIBS})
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
# Without a target of its own, that command would wait for all that the server links.
add_custom_target(goakt_embedded_files DEPENDS ${embedded})
add_dependencies(goakt_server goakt_embedded_files)
target_sources(goakt_server PRIVATE ${embedded})

# The built files of the web console are committed, so that this needs no Node.js.
goakt_embed_files(goakt_server goakt::admin::console_files ${PROJECT_SOURCE_DIR}/ui/dist)
