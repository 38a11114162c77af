goakt_add_plugin(NAME projection_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
goakt_add_plugin(NAME projection_next SOURCES plugin.cc LINK protobuf::libprotobuf)
target_compile_definitions(projection_next PRIVATE PROJECTION_NEXT)
