goakt_add_plugin(NAME trips SOURCES plugin.cc PROTOS trips.proto)
# scripts/demo-saga and the tests that need it build it by name.
set_target_properties(trips PROPERTIES EXCLUDE_FROM_ALL ON)

if(GOAKT_TESTS)
  goakt_test_program(NAME test_unit_trips SOURCES trips_test.cc LINK goakt::testkit)
  goakt_command_test(NAME unit.trips COMMAND test_unit_trips)
  goakt_protobuf(test_unit_trips trips.proto)
endif()
