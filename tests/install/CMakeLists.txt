# Builds programs and a plugin against the installed package, outside of the tree. Users of a library
# with sanitizers would need them too.
if(NOT GOAKT_SANITIZE)
  goakt_command_test(NAME install.use LONG TIMEOUT 1500 COMMAND
    ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR} ${CMAKE_CXX_COMPILER})
endif()

goakt_command_test(NAME install.sandbox SLOW COMMAND
  ${CMAKE_CURRENT_SOURCE_DIR}/sandbox.sh ${PROJECT_SOURCE_DIR}/packaging/goaktd/goaktd.service)

if(PROJECT_BINARY_DIR STREQUAL ${PROJECT_SOURCE_DIR}/build/release)
  goakt_command_test(NAME install.packages LONG TIMEOUT 2700 COMMAND ${PROJECT_SOURCE_DIR}/scripts/test-packages)
  goakt_command_test(NAME install.fetch LONG TIMEOUT 1800 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fetch.sh ${CMAKE_COMMAND})
  # The first links the programs of this build again, and the second compiles on all cores.
  set_tests_properties(install.packages install.fetch PROPERTIES RUN_SERIAL ON)
endif()
