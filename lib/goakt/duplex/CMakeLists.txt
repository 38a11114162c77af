find_package(Protobuf REQUIRED)
goakt_component(NAME duplex DEPENDS wire net EXTERNAL protobuf::libprotobuf)
