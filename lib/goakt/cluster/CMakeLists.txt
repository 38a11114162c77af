# The subfolders io/, which connect the other components to the network and the runtime, topics/ and events/.
find_package(Protobuf REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS topics/*.cc events/*.cc */io/*.cc */io/internal/*.cc)
goakt_component(NAME cluster SOURCES ${sources}
                DEPENDS remoting cluster/placement gossip/io dmap/io backend/etcd
                EXTERNAL protobuf::libprotobuf)
