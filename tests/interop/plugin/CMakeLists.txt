goakt_add_plugin(NAME interop_plugin SOURCES plugin.cc reliable.cc replica.cc streams.cc LINK protobuf::libprotobuf)
