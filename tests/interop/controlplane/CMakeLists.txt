# The adapters of the control plane with a real etcd and a real NATS server.
goakt_test(NAME interop.controlplane NO_MAIN
           SOURCES control_plane_test.cc ../etcd/etcd_server.cc ../server_process.cc
           LINK adapters node TIMEOUT 300)
target_link_libraries(test_interop_controlplane PRIVATE doctest::doctest)
