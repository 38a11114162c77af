goakt_add_plugin(NAME rivals_plugin SOURCES plugin.cc PROTOS rivals.proto)
