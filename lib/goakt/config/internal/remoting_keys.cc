#include "goakt/config/internal/key_sections.h"

// Messages to and from other nodes.

namespace goakt::config {

namespace {

constexpr Key kRemotingKeys[] = {
    {.name = "remoting.enabled",
     .type = KeyType::text,
     .default_value = "auto",
     .choices = "auto|true|false",
     .doc =
         "exchange messages with other nodes; auto: if cluster.enabled is true or another key of "
         "remoting or tls is set"},
    {.name = "remoting.insecure",
     .type = KeyType::flag,
     .default_value = "false",
     .doc = "allow connections between nodes without TLS on addresses that other machines can "
            "reach; whoever can connect controls the node"},
    {.name = "remoting.trust-loopback",
     .type = KeyType::flag,
     .default_value = "false",
     .doc = "if remoting.bind is a loopback address, admin requests that other members forward "
            "keep their role without TLS, so that every local user can operate the node; set by "
            "--dev"},
    {.name = "remoting.bind",
     .type = KeyType::text,
     .default_value = "127.0.0.1",
     .doc = "IPv4 address at which other nodes reach this one; 0.0.0.0: pick a private address of "
            "this machine",
     .form = Form::ipv4},
    {.name = "remoting.port",
     .type = KeyType::number,
     .default_value = "50052",
     .min = 0,
     .max = 65'535,
     .doc = "remoting port; 0: any free port; if the default port is in use, a free one is taken"},
    {.name = "remoting.max-frame-size",
     .type = KeyType::size,
     .default_value = "16MiB",
     .min = 16'384,
     .max = 16'777'216,
     .doc = "maximum size of a remoting frame, and so of a message"},
    {.name = "remoting.write-timeout",
     .type = KeyType::duration,
     .default_value = "10s",
     .doc = "close a connection if the peer reads nothing for this long"},
    {.name = "remoting.read-idle-timeout",
     .type = KeyType::duration,
     .default_value = "10s",
     .doc = "close a connection if a frame stops arriving in the middle for this long"},
    {.name = "remoting.idle-timeout",
     .type = KeyType::duration,
     .default_value = "20m",
     .doc = "close unused connections after this time"},
    {.name = "remoting.dial-timeout",
     .type = KeyType::duration,
     .default_value = "5s",
     .doc = "timeout for connecting to a peer"},
    {.name = "remoting.keep-alive",
     .type = KeyType::duration,
     .default_value = "15s",
     .doc = "interval of TCP keep-alive probes on idle connections"},
    {.name = "remoting.max-idle-conns",
     .type = KeyType::number,
     .default_value = "32",
     .min = 0,
     .max = 65'535,
     .doc = "maximum number of unused connections to keep per peer"},
    {.name = "remoting.compression",
     .type = KeyType::text,
     .default_value = "none",
     .choices = "none|gzip|zstd|brotli",
     .doc = "compression of connections between nodes; must be the same on all nodes"},
    {.name = "remoting.coalesce-max",
     .type = KeyType::number,
     .default_value = "256",
     .min = 1,
     .max = 65'535,
     .doc = "maximum number of tells in one frame"},
    {.name = "remoting.protocol",
     .type = KeyType::text,
     .default_value = "auto",
     .choices = "legacy|auto|duplex",
     .doc = "protocol between nodes; auto: duplex with the peers that speak it, otherwise legacy"},
    {.name = "remoting.goakt-version",
     .type = KeyType::text,
     .default_value = "4.4",
     .choices = "4.4|4.6",
     .doc = "the release of GoAkt whose wire formats this node uses with Go nodes; must be the "
            "same on all nodes"},
};

}  // namespace

std::span<const Key> remoting_keys() {
  return kRemotingKeys;
}

}  // namespace goakt::config
