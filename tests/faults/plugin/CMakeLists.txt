goakt_add_plugin(NAME faults_plugin SOURCES plugin.cc LINK protobuf::libprotobuf)
goakt_add_plugin(NAME ledger_plugin SOURCES ledger.cc PROTOS ledger.proto)
