# Lower layers first (docs/layers.txt).
goakt_add_subdirectories(
  base archive problem
  config message actor testkit wire net remoting gossip gossip/io dmap dmap/io backend/http backend/etcd backend/nats
  discovery cluster/core cluster controlplane controlplane/etcd controlplane/nats datacenter/core datacenter
  observe node admin/client admin daemon)

goakt_library(PLUGIN_API goakt/goakt.h EMBEDDING_API goakt/node/node.h goakt/testkit/testkit.h)
