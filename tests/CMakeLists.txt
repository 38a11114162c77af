find_package(doctest CONFIG QUIET)
if(NOT doctest_FOUND)
  message(WARNING "No doctest (Debian: doctest-dev): the tests are not built")
  return()
endif()

add_library(goakt_test_main OBJECT main.cc)
target_link_libraries(goakt_test_main PUBLIC doctest::doctest)
target_compile_definitions(goakt_test_main PUBLIC DOCTEST_CONFIG_SUPER_FAST_ASSERTS)

find_package(Python3 COMPONENTS Interpreter QUIET)
if(Python3_FOUND)
  file(GLOB pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/*-actors.md
       ${PROJECT_SOURCE_DIR}/docs/actors/*.md
       ${PROJECT_SOURCE_DIR}/docs/clustering.md
       ${PROJECT_SOURCE_DIR}/docs/datacenters.md
       ${PROJECT_SOURCE_DIR}/docs/using-the-library.md)
  goakt_script_test(
    NAME unit.docs
    COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/checks/compile_docs.py ${pages}
            -- ${CMAKE_CXX_COMPILER} -std=c++20 -Wall -Wextra -Wpedantic -Wshadow -Wconversion
            -Werror -I${PROJECT_SOURCE_DIR}/lib -I${PROJECT_BINARY_DIR}/include)
  goakt_script_test(NAME unit.layers COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/checks/layers.py)
  goakt_script_test(NAME unit.config_keys COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/checks/config_keys.py)
  goakt_script_test(NAME unit.checks COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/checks/checks_test.py)
endif()

goakt_add_subdirectories(unit/* golden stress fuzz simulation cli integration docs interop install)

# What `scripts/test` builds under ThreadSanitizer.
get_property(concurrent GLOBAL PROPERTY GOAKT_CONCURRENT_TESTS)
add_custom_target(concurrent_tests DEPENDS ${concurrent})
