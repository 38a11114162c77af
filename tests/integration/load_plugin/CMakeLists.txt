goakt_add_plugin(NAME load_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
