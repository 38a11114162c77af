# Lower layers first (docs/layers.txt).
goakt_add_subdirectories(
  base archive problem config message actor testkit wire net remoting gossip gossip/io dmap dmap/io
  backend/http backend/etcd discovery cluster/core cluster controlplane datacenter/core datacenter
  observe node admin/client admin daemon)

goakt_library(PLUGIN_API goakt/goakt.h goakt/discovery/cancellation.h
              EMBEDDING_API goakt/node/node.h goakt/testkit/testkit.h
                            # What the headers of the adapters include.
                            goakt/controlplane/control_plane.h goakt/backend/etcd/types.h
                            goakt/backend/nats/key_value.h)
