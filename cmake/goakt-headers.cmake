# The headers that are installed. The install rules, the C++ reference and the tests of the
# documentation all use these lists. `cmake -P cmake/goakt-headers.cmake` prints one line per header:
# its path in the repository and its path in an #include line.
cmake_policy(VERSION 3.23)
cmake_path(GET CMAKE_CURRENT_LIST_DIR PARENT_PATH goakt_root)

# Sets `out` to the given headers of lib/ and all that they include, directly or not. The generated
# ones, goakt/base/build_id.h and those of protoc, are left out.
function(goakt_header_closure out)
  set(open ${ARGN})
  set(closure "")
  while(open)
    list(POP_FRONT open header)
    if(header IN_LIST closure OR header MATCHES "^goakt/base/build_id[.]h$|[.]pb[.]h$")
      continue()
    endif()
    list(APPEND closure ${header})
    set(file ${goakt_root}/lib/${header})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(STRINGS ${file} includes REGEX "^#include \"goakt/")
    list(TRANSFORM includes REPLACE "^#include \"([^\"]+)\".*" "\\1")
    list(APPEND open ${includes})
  endwhile()
  list(SORT closure)
  list(TRANSFORM closure PREPEND ${goakt_root}/lib/)
  set(${out} ${closure} PARENT_SCOPE)
endfunction()

# Plugins include these headers. The build id depends on them alone.
set(plugin_api goakt/goakt.h goakt/activities.h goakt/streams.h goakt/data.h goakt/actor/router.h
               goakt/cluster/discovery/cancellation.h goakt/durable/storage/delivery_failed.h
               goakt/remote/reliable/outbox.h)
# Tests of actors and programs with a node of their own also include these.
set(embedding_api goakt/run_node.h goakt/testkit/testkit.h
                  goakt/testkit/cluster/test_cluster.h goakt/testkit/memory_engine.h
                  goakt/durable/storage/sqlite/sqlite.h goakt/durable/storage/postgres/postgres.h)
# Programs that call a cluster from outside include this one.
set(client_api goakt/remote/client/client.h)

goakt_header_closure(GOAKT_PLUGIN_HEADERS ${plugin_api})
goakt_header_closure(GOAKT_LIBRARY_HEADERS ${plugin_api} ${embedding_api} ${client_api})

if(CMAKE_SCRIPT_MODE_FILE)
  set(lines "")
  foreach(file IN LISTS GOAKT_LIBRARY_HEADERS)
    file(RELATIVE_PATH header ${goakt_root}/lib ${file})
    string(APPEND lines "lib/${header} ${header}\n")
  endforeach()
  execute_process(COMMAND ${CMAKE_COMMAND} -E echo_append "${lines}")
endif()
