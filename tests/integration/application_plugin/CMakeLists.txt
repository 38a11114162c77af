goakt_add_plugin(NAME application_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
