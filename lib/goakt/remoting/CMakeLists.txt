find_package(Protobuf REQUIRED)
goakt_component(NAME remoting DEPENDS actor duplex wire net EXTERNAL protobuf::libprotobuf)
