# Tests with real servers and with peers that are written in Go (peers.h).
file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
list(FILTER sources EXCLUDE REGEX "^plugin/")
goakt_test_program(NAME test_interop
                   SOURCES ${sources}
                           ../unit/cluster/gossip/test_member.cc ../unit/cluster/core/store_contract.cc
                   LINK adapters node OpenSSL::SSL)

# Each file is a test, because it may enter a network namespace or be skipped: etcd/store_test.cc is
# interop.etcd.store.
list(FILTER sources INCLUDE REGEX "_test[.]cc$")
foreach(file IN LISTS sources)
  string(REPLACE _test.cc "" name ${file})
  string(REPLACE / . name ${name})
  set(part "")
  if(name MATCHES "^memberlist|go_peers$")
    set(part PEERS)
  elseif(name MATCHES "^(etcd.store|discovery.lan|nats.nats)$")
    set(part SLOW)
  endif()
  goakt_doctest(NAME interop.${name} ${part} PROGRAM test_interop FILES ${file} TIMEOUT 900)
endforeach()
# These tests mostly wait. If they start first, the others use the processors meanwhile.
set_tests_properties(interop.etcd.store interop.memberlist interop.nats.nats PROPERTIES COST 200)
