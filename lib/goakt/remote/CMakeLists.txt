goakt_component(NAME remote PCH goakt_runtime_pch DEPENDS net stream EXTERNAL fmt::fmt nlohmann_json::nlohmann_json protobuf::libprotobuf)

file(GLOB protos CONFIGURE_DEPENDS wire/internal/*.proto stream_refs/*.proto)
goakt_protobuf(goakt_remote ${protos} PROTO_PATH wire stream_refs)
goakt_protobuf_unity(goakt_remote)
