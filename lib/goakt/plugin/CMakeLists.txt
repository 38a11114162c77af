goakt_component(NAME plugin DEPENDS cluster EXTERNAL protobuf::libprotobuf)
