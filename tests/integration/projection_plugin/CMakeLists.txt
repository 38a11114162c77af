goakt_add_plugin(NAME projection_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
