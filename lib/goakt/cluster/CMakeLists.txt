# The subfolders io/, which connect the other components of this folder to the network and the runtime.
find_package(Protobuf REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS *.cc */io/*.cc */io/internal/*.cc)
goakt_component(NAME cluster SOURCES ${sources}
                DEPENDS remoting cluster/placement gossip/io dmap/io backend/etcd
                EXTERNAL protobuf::libprotobuf)
