goakt_add_plugin(NAME durable_plugin SOURCES plugin.cc PROTOS durable.proto)
