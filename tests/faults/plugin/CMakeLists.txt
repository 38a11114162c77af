goakt_add_plugin(NAME faults_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
