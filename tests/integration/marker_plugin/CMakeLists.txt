goakt_add_plugin(NAME marker_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
