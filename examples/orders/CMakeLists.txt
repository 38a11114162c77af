goakt_add_plugin(NAME orders SOURCES plugin.cc LINK protobuf::libprotobuf)
