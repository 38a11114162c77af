# Real peers. They are built from their sources where the tools are there; elsewhere the tests are
# skipped and say so.
set(memberlist_peer ${CMAKE_CURRENT_BINARY_DIR}/memberlist-peer)
goakt_script_test(
  NAME interop.memberlist-peer TIMEOUT 600
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_go_peer.sh
          ${CMAKE_CURRENT_SOURCE_DIR}/memberlist-peer ${memberlist_peer})
set_tests_properties(interop.memberlist-peer PROPERTIES FIXTURES_SETUP memberlist_peer)

function(goakt_memberlist_test name)
  goakt_test(NAME ${name} NO_MAIN SOURCES ${ARGN} go_member.cc ../unit/gossip_io/test_member.cc
             LINK gossip/io TIMEOUT 900
             ARGS --peer=${memberlist_peer})
  string(REGEX REPLACE "[.-]" "_" target test_${name})
  target_link_libraries(${target} PRIVATE doctest::doctest)
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED memberlist_peer)
endfunction()

goakt_memberlist_test(interop.memberlist memberlist_test.cc)
# Runs in two network namespaces whose link can be cut.
goakt_memberlist_test(interop.memberlist_partition memberlist_partition_test.cc network.cc)

add_subdirectory(controlplane)
add_subdirectory(discovery)
add_subdirectory(etcd)
add_subdirectory(nats)
add_subdirectory(plugin)
find_package(Python3 COMPONENTS Interpreter QUIET)
if(Python3_FOUND AND TARGET goaktd AND TARGET goaktctl AND TARGET interop_plugin)
  # Builds a peer and runs a test with it: goakt_peer_test(TEST SCRIPT PEER VARIABLE).
  function(goakt_peer_test name script peer variable)
    set(program ${CMAKE_CURRENT_BINARY_DIR}/${peer})
    if(NOT TEST interop.${peer})
      goakt_script_test(
        NAME interop.${peer} TIMEOUT 900
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_go_peer.sh ${CMAKE_CURRENT_SOURCE_DIR}/${peer}
                ${program})
      set_tests_properties(interop.${peer} PROPERTIES FIXTURES_SETUP ${peer})
    endif()
    goakt_script_test(
      NAME ${name} TIMEOUT 600
      COMMAND ${CMAKE_COMMAND} -E env ${variable}=${program} ${Python3_EXECUTABLE}
              ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:goaktd> $<TARGET_FILE:goaktctl>
              $<TARGET_FILE:interop_plugin>)
    set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED ${peer})
  endfunction()

  goakt_peer_test(interop.datacenters go_datacenter.py goakt-peer GOAKT_BUILT_PEER)
  goakt_peer_test(interop.goakt goakt_nodes.py goakt-peer GOAKT_BUILT_PEER)
  goakt_peer_test(interop.cluster mixed_cluster.py goakt-peer GOAKT_BUILT_PEER)
  goakt_peer_test(interop.map map_nodes.py olric-peer GOAKT_MAP_PEER)
  goakt_peer_test(interop.drain mixed_drain.py goakt-peer GOAKT_BUILT_PEER)
endif()
