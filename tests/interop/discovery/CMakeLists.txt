# Discovery providers on two hosts of a network of their own, also together with those of GoAkt.
set(discovery_peer ${CMAKE_CURRENT_BINARY_DIR}/discovery-peer)
goakt_script_test(
  NAME interop.discovery-peer TIMEOUT 600
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../build_go_peer.sh
          ${CMAKE_CURRENT_SOURCE_DIR}/../discovery-peer ${discovery_peer})
set_tests_properties(interop.discovery-peer PROPERTIES FIXTURES_SETUP discovery_peer)

goakt_test(NAME interop.discovery NO_MAIN
           SOURCES go_peers_test.cc lan_test.cc main.cc ../etcd/etcd_server.cc ../network.cc
                   ../server_process.cc
           LINK adapters node)
target_link_libraries(test_interop_discovery PRIVATE doctest::doctest)
goakt_script_test(NAME interop.discovery_go
                  COMMAND test_interop_discovery --peer=${discovery_peer})
set_tests_properties(interop.discovery_go PROPERTIES FIXTURES_REQUIRED discovery_peer)
