goakt_add_plugin(NAME rolled_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
