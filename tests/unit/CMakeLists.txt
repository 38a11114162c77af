# Their test cases of the suite "privileged" need root or high limits, and form a separate test.
set(folders_with_privileged_cases remote server/admin)

# unit_tests(PROGRAM FOLDERS ... [SOURCES ...] LINK ... [CONCURRENT]): one program for these folders,
# and a test for each of them: cluster/dmap is unit.cluster.dmap.
function(unit_tests program)
  cmake_parse_arguments(arg "CONCURRENT" "" "FOLDERS;SOURCES;LINK" ${ARGN})
  list(FILTER ARGN INCLUDE REGEX "^CONCURRENT$")
  list(TRANSFORM arg_FOLDERS APPEND /*.cc OUTPUT_VARIABLE sources)
  goakt_test_program(NAME ${program} ${ARGN} SOURCES ${sources} ${arg_SOURCES} LINK ${arg_LINK})
  foreach(folder IN LISTS arg_FOLDERS)
    file(GLOB files ${folder}/*.cc ${folder}/*.h)  # a pattern of doctest would match subfolders too
    string(REPLACE / . name ${folder})
    set(options ${ARGN} PROGRAM ${program} FILES ${files})
    if(folder IN_LIST folders_with_privileged_cases)
      goakt_doctest(NAME unit.${name}.privileged SLOW ${options} FILTER --test-suite=privileged)
      list(APPEND options FILTER --test-suite-exclude=privileged)
    elseif(folder STREQUAL testkit)
      # With a sanitizer, one test for the whole folder would run alone at the end.
      goakt_doctest(NAME unit.testkit.trees TIMEOUT 600 ${options} FILTER --test-case=trees:*)
      list(APPEND options FILTER --test-case-exclude=trees:*)
    endif()
    goakt_doctest(NAME unit.${name} TIMEOUT 600 ${options})
  endforeach()
endfunction()

# The parts of goakt_bench that judge results. No workload runs here.
set(harness baseline benchmark budget child json machine options program results)
list(TRANSFORM harness REPLACE ".+" "${PROJECT_SOURCE_DIR}/bench/harness/\\0.cc")

unit_tests(test_unit FOLDERS base config remote/wire cluster/datacenter cluster/dmap plugin node node/telemetry testkit
           LINK testkit)
if(GOAKT_JEMALLOC AND NOT GOAKT_SANITIZE)
  goakt_doctest(NAME unit.base.jemalloc PROGRAM test_unit FILES base/memory_test.cc)
  set_property(TEST unit.base.jemalloc APPEND PROPERTY ENVIRONMENT LD_PRELOAD=${GOAKT_JEMALLOC_LIBRARY})
endif()

unit_tests(test_unit_tools FOLDERS bench goaktctl SOURCES ${harness}
           LINK ctl nlohmann_json::nlohmann_json httplib::httplib)

unit_tests(test_unit_actor CONCURRENT FOLDERS actor LINK testkit)
# g++ 12 gives coroutines of two files the same internal names.
set_source_files_properties(actor/coroutine_codegen_test.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# This program replaces malloc.
unit_tests(test_unit_actor_memory FOLDERS actor/memory LINK node)

unit_tests(test_unit_durable CONCURRENT FOLDERS durable SOURCES ../interop/server_process.cc
           LINK testkit ${GOAKT_SQLITE} PostgreSQL::PostgreSQL)
goakt_protobuf(test_unit_durable durable/queries.proto PROTO_PATH durable)

unit_tests(test_unit_stream CONCURRENT FOLDERS stream cluster/crdt LINK testkit)

unit_tests(test_unit_network CONCURRENT
           FOLDERS net remote/duplex remote cluster/gossip cluster/dmap/io cluster/discovery
           LINK adapters testkit OpenSSL::SSL)
unit_tests(test_unit_client CONCURRENT FOLDERS remote/client LINK node)

unit_tests(test_unit_cluster CONCURRENT FOLDERS cluster/core remote/reliable cluster LINK testkit)
set_tests_properties(unit.cluster.core unit.remote.reliable PROPERTIES LABELS unit)  # These start no threads.

unit_tests(test_unit_server CONCURRENT FOLDERS net/http server/admin server/api server/daemon SOURCES net/raw_socket.cc
           LINK adapters server testkit admin_client httplib::httplib OpenSSL::SSL)

# The longest tests start first, so that none of them runs alone at the end.
set_tests_properties(unit.durable unit.testkit unit.testkit.trees unit.remote unit.cluster.core PROPERTIES COST 100)

# The classes and test cases of the manual, and the classes with which the tutorial ends.
set(compile_docs ${PROJECT_SOURCE_DIR}/scripts/checks/compile_docs.py)
set(extracted ${CMAKE_CURRENT_BINARY_DIR}/guides)
file(GLOB_RECURSE pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/*.md)
file(GLOB cart CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/examples/cart/*.h ${PROJECT_SOURCE_DIR}/examples/cart/*.proto)
set(guides ${pages} ${cart})
add_custom_command(OUTPUT ${extracted}/pages.h ${extracted}/messages.cc DEPENDS ${guides} ${compile_docs}
                   COMMAND Python3::Interpreter ${compile_docs} ${guides} -o ${extracted})
set_source_files_properties(${extracted}/messages.cc PROPERTIES COMPILE_OPTIONS -w)
goakt_test_program(NAME test_unit_guides SOURCES guides/*.cc ${extracted}/pages.h ${extracted}/messages.cc
                   LINK goakt::testkit protobuf::libprotobuf)
target_include_directories(test_unit_guides SYSTEM PRIVATE ${extracted})
goakt_command_test(NAME unit.guides COMMAND test_unit_guides)

# These tests only compile, with g++.
if(NOT GOAKT_SANITIZE)
  separate_arguments(flags NATIVE_COMMAND "${CMAKE_CXX_FLAGS}")
  set(compiler ${CMAKE_CXX_COMPILER} ${flags} -std=c++20 -I${PROJECT_SOURCE_DIR}/lib -I${PROJECT_BINARY_DIR}/include)
  goakt_command_test(NAME unit.docs SLOW COMMAND Python3::Interpreter ${compile_docs} ${pages}
                     -- ${compiler} -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror)
  set(refused ${CMAKE_CURRENT_SOURCE_DIR}/actor/refused/refused)
  goakt_command_test(NAME unit.actor.refused SLOW TIMEOUT 600
                     COMMAND Python3::Interpreter ${refused}.py ${refused}.cc ${compiler})
  set_tests_properties(unit.docs unit.actor.refused PROPERTIES COST 100)
endif()
