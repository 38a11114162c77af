goakt_add_plugin(NAME api_plugin SOURCES plugin.cc PROTOS api.proto)
