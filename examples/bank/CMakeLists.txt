goakt_add_plugin(NAME bank SOURCES plugin.cc PROTOS bank.proto)
target_include_directories(bank PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})

if(GOAKT_TESTS)
  goakt_test_program(NAME test_unit_bank SOURCES bank_test.cc LINK goakt::testkit)
  goakt_command_test(NAME unit.bank COMMAND test_unit_bank)
  goakt_protobuf(test_unit_bank bank.proto)
  target_include_directories(test_unit_bank PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
endif()
