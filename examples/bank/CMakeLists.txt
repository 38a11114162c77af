find_package(SQLite3 REQUIRED)

goakt_add_plugin(NAME bank SOURCES plugin.cc database.cc PROTOS bank.proto LINK SQLite::SQLite3)
target_include_directories(bank PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})

if(GOAKT_TESTS)
  goakt_test_program(NAME test_unit_bank SOURCES bank_test.cc database.cc LINK testkit SQLite::SQLite3)
  goakt_command_test(NAME unit.bank COMMAND test_unit_bank)
  goakt_protobuf(test_unit_bank bank.proto)
  target_include_directories(test_unit_bank PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
endif()
