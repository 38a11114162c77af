# The discovery provider, the client and the key-value store with real NATS servers.
find_package(OpenSSL REQUIRED)
goakt_test(NAME interop.nats NO_MAIN SOURCES key_value_test.cc nats_test.cc ../server_process.cc
           LINK adapters node OpenSSL::SSL TIMEOUT 300)
target_link_libraries(test_interop_nats PRIVATE doctest::doctest)
