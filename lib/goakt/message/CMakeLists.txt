find_package(Protobuf REQUIRED)
goakt_component(NAME message DEPENDS base EXTERNAL protobuf::libprotobuf)
