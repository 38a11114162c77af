goakt_add_plugin(NAME grain_plugin SOURCES plugin.cc PROTOS grains.proto)
