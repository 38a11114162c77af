# Membership of a node in a cluster, and the engines of the store that its members share.
find_package(Protobuf REQUIRED)
goakt_component(NAME cluster DEPENDS remoting cluster/core cluster/names gossip/io dmap/io backend/etcd
                EXTERNAL protobuf::libprotobuf)
