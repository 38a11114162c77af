# The tests that ctest runs. Their names are ring.folder[.topic], and the ring is a label.
#
# Options of all tests:
#   CONCURRENT       also runs under ThreadSanitizer (label `concurrent`)
#   SLOW             takes long, or needs root: runs in the part `slow-programs` (label `slow`)
#   PEERS            needs a peer that is written in Go: runs in the part `peers` (label `peers`)
#   LONG             runs only in `scripts/test full` (label `long`)
#   TIMEOUT seconds  default: 300; five times as long with a sanitizer or an emulator
include_guard(GLOBAL)

find_package(doctest CONFIG QUIET)
if(NOT doctest_FOUND)
  message(WARNING "No doctest (Debian: doctest-dev): the tests are not built")
  set(GOAKT_TESTS OFF)
  return()
endif()

# Most tests take longer to compile than to run, so the default run has only those of these programs
# (label `quick`). The others run in the part `slow-programs`.
set(GOAKT_QUICK_PROGRAMS "^test_(sim_.*|golden|unit_tools)$")
add_custom_target(quick_programs)
add_custom_target(test_programs)  # those of all tests that are not LONG

add_library(goakt_test_options INTERFACE)
target_link_libraries(goakt_test_options INTERFACE doctest::doctest)
target_include_directories(goakt_test_options INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/lib)
target_compile_definitions(goakt_test_options INTERFACE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)
# Optimizing a test takes longer than running it.
target_compile_options(goakt_test_options INTERFACE $<$<CONFIG:Debug>:-O0>)

goakt_precompiled_header(goakt_test_pch ${GOAKT_PRECOMPILED_HEADERS})
target_link_libraries(goakt_test_pch PRIVATE goakt_test_options goakt_base)

add_library(goakt_test_main OBJECT tests/main.cc tests/paths.cc)
cmake_path(GET PROJECT_BINARY_DIR PARENT_PATH builds)
set_property(SOURCE tests/paths.cc PROPERTY COMPILE_DEFINITIONS
             GOAKT_SOURCE_DIR="${PROJECT_SOURCE_DIR}" GOAKT_PEERS_DIR="${builds}/peers")
target_link_libraries(goakt_test_main PRIVATE goakt_test_options)

# goakt_command_test(NAME unit.docs COMMAND ... [options]): any command. Exit code 77 means skipped.
function(goakt_command_test)
  cmake_parse_arguments(arg "CONCURRENT;SLOW;PEERS;LONG" "NAME;TIMEOUT" "COMMAND" ${ARGN})
  string(REGEX REPLACE "[.].*" "" labels ${arg_NAME})
  if(arg_LONG AND NOT labels MATCHES "^(sim|install)$")
    message(FATAL_ERROR "no part of scripts/test runs the long test ${arg_NAME}; make it SLOW")
  endif()
  foreach(label concurrent slow peers long)
    string(TOUPPER ${label} option)
    if(arg_${option})
      list(APPEND labels ${label})
    endif()
  endforeach()
  list(GET arg_COMMAND 0 program)
  if(program MATCHES "^test_" AND NOT arg_LONG)
    add_dependencies(test_programs ${program})
  endif()
  if(program MATCHES "${GOAKT_QUICK_PROGRAMS}" AND NOT (arg_SLOW OR arg_PEERS OR arg_LONG))
    list(APPEND labels quick)
    add_dependencies(quick_programs ${program})
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 300)
  endif()
  if(GOAKT_SANITIZE OR CMAKE_CROSSCOMPILING)  # Tests take up to ten times as long, and the limit is only for those that hang.
    math(EXPR arg_TIMEOUT "5 * ${arg_TIMEOUT}")
  endif()
  set(environment
      "UBSAN_OPTIONS=print_stacktrace=1"
      "ASAN_OPTIONS=detect_stack_use_after_return=0:strict_string_checks=1"
      "TSAN_OPTIONS=halt_on_error=1:second_deadlock_stack=1")
  add_test(NAME ${arg_NAME} COMMAND ${arg_COMMAND})
  set_tests_properties(${arg_NAME} PROPERTIES LABELS "${labels}" TIMEOUT ${arg_TIMEOUT}
                       ENVIRONMENT "${environment}" SKIP_RETURN_CODE 77)
endfunction()

# goakt_test_program(NAME test_unit_actor
#                    SOURCES actor/*.cc ...  files or patterns
#                    LINK actor ...          components and packages
#                    [CONCURRENT]            is part of the target concurrent_tests
#                    [OWN_MAIN])             is no doctest program
#
# Each program compiles the templates that it uses again, so small tests share one.
function(goakt_test_program)
  cmake_parse_arguments(arg "CONCURRENT;OWN_MAIN" "NAME" "SOURCES;LINK" ${ARGN})
  add_executable(${arg_NAME})
  foreach(source IN LISTS arg_SOURCES)
    if(source MATCHES "[*]")
      file(GLOB source CONFIGURE_DEPENDS ${source})
    endif()
    target_sources(${arg_NAME} PRIVATE ${source})
  endforeach()
  goakt_compile(${arg_NAME} goakt_test_pch)
  goakt_link(${arg_NAME} ${arg_LINK})
  target_link_libraries(${arg_NAME} PRIVATE goakt_test_options)
  set_target_properties(${arg_NAME} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  if(NOT arg_OWN_MAIN)
    target_link_libraries(${arg_NAME} PRIVATE goakt_test_main)
  endif()
  if(arg_CONCURRENT)
    set_property(GLOBAL APPEND PROPERTY GOAKT_CONCURRENT_TESTS ${arg_NAME})
  endif()
endfunction()

# goakt_doctest(NAME unit.base PROGRAM test_unit FILES base/* ... [options]): the test cases that a
# program has from these files or patterns. FILTER is a further option of doctest.
function(goakt_doctest)
  cmake_parse_arguments(arg "CONCURRENT;SLOW;PEERS;LONG" "NAME;PROGRAM;TIMEOUT;FILTER" "FILES" ${ARGN})
  list(TRANSFORM arg_FILES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  list(JOIN arg_FILES "," files)
  string(REPLACE "${PROJECT_SOURCE_DIR}/" "*" files "${files}")  # __FILE__ can be relative.
  list(FILTER ARGN INCLUDE REGEX "^(CONCURRENT|SLOW|PEERS|LONG)$")
  goakt_command_test(NAME ${arg_NAME} TIMEOUT ${arg_TIMEOUT} ${ARGN}
                     COMMAND ${arg_PROGRAM} --source-file=${files} ${arg_FILTER})
  # doctest succeeds if its filter matches nothing.
  set_tests_properties(${arg_NAME} PROPERTIES FAIL_REGULAR_EXPRESSION "test cases: +0 ")
endfunction()
