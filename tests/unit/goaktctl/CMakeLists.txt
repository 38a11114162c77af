# The tool is a program, not a library, so the parts under test are compiled again.
set(tool ${PROJECT_SOURCE_DIR}/cmd/goaktctl)
set(parts exit_codes.cc settings.cc
          commands/condition.cc commands/line_batcher.cc commands/metric_text.cc commands/secrets.cc
          output/jq.cc output/printer.cc output/schema.cc output/schemas.cc output/table.cc
          output/template.cc output/text.cc output/yaml.cc
          requests/event_cursors.cc requests/node_responses.cc requests/query.cc)
list(TRANSFORM parts PREPEND ${tool}/)
file(GLOB tests CONFIGURE_DEPENDS *_test.cc)
goakt_test(NAME unit.goaktctl SOURCES ${tests} ${parts}
           LINK admin/client goakt_jq PkgConfig::cpp-httplib
                Threads::Threads)
if(TARGET test_unit_goaktctl)
  target_include_directories(test_unit_goaktctl PRIVATE ${tool})
  target_compile_definitions(test_unit_goaktctl PRIVATE
                             GOAKT_TEST_DATA_DIR="${CMAKE_CURRENT_SOURCE_DIR}/golden")
endif()
