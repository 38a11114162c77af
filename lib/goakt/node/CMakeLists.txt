goakt_component(NAME node DEPENDS plugin EXTERNAL protobuf::libprotobuf)
