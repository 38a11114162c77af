find_package(Protobuf REQUIRED)
goakt_component(NAME stream/refs DEPENDS stream remoting PROTOS stream_ref.proto
                EXTERNAL protobuf::libprotobuf)
