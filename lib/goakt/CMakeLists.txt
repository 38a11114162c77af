# Lower layers first (docs/layers.txt).
goakt_add_subdirectories(
  base archive problem
  config message actor testkit wire net remoting gossip gossip/io dmap dmap/io backend/http backend/etcd backend/nats
  discovery cluster/core cluster controlplane controlplane/etcd controlplane/nats datacenter/core datacenter
  observe node admin/client admin daemon)

file(GLOB actor_api CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/lib actor/*.h)
goakt_library(PLUGIN_API ${actor_api} goakt/node/plugin.h
              EMBEDDING_API goakt/node/node.h goakt/remoting/remote_nodes.h goakt/base/log_output.h
                            goakt/testkit/testkit.h)
