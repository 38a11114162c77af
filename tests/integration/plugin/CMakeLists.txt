goakt_add_plugin(NAME behaviours_plugin SOURCES plugin.cc PROTOS behaviours.proto)
