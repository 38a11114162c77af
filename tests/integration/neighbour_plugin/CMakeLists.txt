goakt_add_plugin(NAME neighbour_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
