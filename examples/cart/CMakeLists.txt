goakt_add_plugin(NAME cart SOURCES cart.cc PROTOS cart.proto)
