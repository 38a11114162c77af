goakt_test_program(NAME client_program OWN_MAIN SOURCES main.cc LINK goakt_library)
goakt_protobuf(client_program ../grain_plugin/grains.proto)
