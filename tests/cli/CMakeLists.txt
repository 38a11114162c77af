# Each *.txt file is a test: commands and their expected output, run against a real node.
if(NOT BUILD_SHARED_LIBS)
  return()  # plugins need the shared library
endif()
find_package(Python3 COMPONENTS Interpreter)
add_subdirectory(plugin)
add_subdirectory(twin)
file(GLOB cases CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.txt)
list(REMOVE_ITEM cases CMakeLists.txt)
foreach(case IN LISTS cases)
  cmake_path(REMOVE_EXTENSION case OUTPUT_VARIABLE name)
  goakt_script_test(NAME cli.${name}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py
            --goaktd $<TARGET_FILE:goaktd> --goaktctl $<TARGET_FILE:goaktctl>
            --plugins $<TARGET_FILE_DIR:cli_plugin> ${CMAKE_CURRENT_SOURCE_DIR}/${case})
endforeach()

# Checks that these files cover every command.
goakt_script_test(NAME cli.every_command TIMEOUT 600
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/every_command.py
          --goaktd $<TARGET_FILE:goaktd> --goaktctl $<TARGET_FILE:goaktctl>)
if(TARGET bank)
  goakt_script_test(NAME cli.examples TIMEOUT 900
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/examples.py
            --goaktd $<TARGET_FILE:goaktd> --goaktctl $<TARGET_FILE:goaktctl> --plugin $<TARGET_FILE:bank>)
endif()
