# Tests with vectors that were recorded from Go nodes; see golden.h.
goakt_test_program(NAME test_golden SOURCES *.cc
                   LINK adapters node nlohmann_json::nlohmann_json protobuf::libprotobuf
                        httplib::httplib OpenSSL::SSL)
file(GLOB protocols CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cc)
list(TRANSFORM protocols REPLACE "_.*" "")
list(REMOVE_DUPLICATES protocols)
foreach(protocol IN LISTS protocols)
  goakt_doctest(NAME golden.${protocol} PROGRAM test_golden FILES ${protocol}_*)
endforeach()
