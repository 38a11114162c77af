find_package(Protobuf REQUIRED)
goakt_component(NAME node DEPENDS base config state/sqlite state/postgres actor observe net remoting cluster discovery datacenter
                EXTERNAL protobuf::libprotobuf)
