goakt_component(NAME node PCH goakt_runtime_pch DEPENDS plugin EXTERNAL protobuf::libprotobuf)
