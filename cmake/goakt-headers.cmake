# Reads public-headers.txt. The install rules, the C++ reference and the tests of the
# documentation all use these lists. `cmake -P cmake/goakt-headers.cmake` prints one line per header:
# its path in the repository and its path in an #include line.
cmake_policy(VERSION 3.23)
cmake_path(GET CMAKE_CURRENT_LIST_DIR PARENT_PATH goakt_root)

set(goakt_header_list ${CMAKE_CURRENT_LIST_DIR}/public-headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${goakt_header_list})
file(STRINGS ${goakt_header_list} GOAKT_LIBRARY_HEADERS REGEX "^(  [a-z]|programs:)")
list(TRANSFORM GOAKT_LIBRARY_HEADERS REPLACE "^  " "${goakt_root}/lib/goakt/")
list(FIND GOAKT_LIBRARY_HEADERS "programs:" goakt_plugin_header_count)
list(SUBLIST GOAKT_LIBRARY_HEADERS 0 ${goakt_plugin_header_count} GOAKT_PLUGIN_HEADERS)
list(REMOVE_ITEM GOAKT_LIBRARY_HEADERS "programs:")

if(CMAKE_SCRIPT_MODE_FILE)
  set(lines "")
  foreach(file IN LISTS GOAKT_LIBRARY_HEADERS)
    file(RELATIVE_PATH header ${goakt_root}/lib ${file})
    string(APPEND lines "lib/${header} ${header}\n")
  endforeach()
  execute_process(COMMAND ${CMAKE_COMMAND} -E echo_append "${lines}")
endif()
