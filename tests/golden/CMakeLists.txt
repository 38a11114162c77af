# Tests with vectors that were recorded from Go nodes; see golden.h.
function(goakt_golden protocol)
  cmake_parse_arguments(arg "" "" "SOURCES;LINK" ${ARGN})
  goakt_test(NAME golden.${protocol} SOURCES golden.cc ${arg_SOURCES}
             LINK ${arg_LINK} nlohmann_json::nlohmann_json)
  target_compile_definitions(test_golden_${protocol}
    PRIVATE GOAKT_OWN_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
endfunction()

find_package(nlohmann_json CONFIG REQUIRED)
find_package(OpenSSL REQUIRED)

goakt_golden(memberlist LINK gossip cluster/core dmap base OpenSSL::Crypto
             SOURCES memberlist_wire_test.cc memberlist_core_test.cc memberlist_records_test.cc
                     memberlist_fields.cc)
goakt_golden(remoting LINK cluster protobuf::libprotobuf OpenSSL::Crypto
             SOURCES remoting_frames_test.cc remoting_payloads_test.cc remoting_malformed_test.cc
                     remoting_compression_test.cc remoting_exchanges_test.cc remoting_topics_test.cc
                     remoting_messages.cc remoting_nodes.cc)
goakt_golden(olric LINK dmap base
             SOURCES olric_formats_test.cc olric_messages_test.cc olric_routing_test.cc
                     olric_commands_test.cc)
goakt_golden(discovery LINK adapters node PkgConfig::cpp-httplib OpenSSL::SSL
             SOURCES discovery_test.cc discovery_http_test.cc)
