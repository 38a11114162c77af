goakt_add_plugin(NAME whole_plugin SOURCES application.cc plugin.cc PROTOS whole.proto)
