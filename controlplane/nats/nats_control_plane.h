#pragma once

#include "goakt/base/log.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/config/settings.h"
#include "goakt/net/nats/key_value.h"
#include "goakt/net/nats/nats_client.h"

#include <chrono>
#include <memory>

namespace goakt::controlplane {

// The options for using NATS as the control plane, in which each datacenter publishes its endpoints
// and its state for the other datacenters.
struct NatsOptions {
  // The servers, credentials and timeouts of the connection to NATS.
  nats::Options client;
  // The bucket that all datacenters share. Its `ttl` takes the place of a lease.
  nats::BucketOptions bucket = {.name = "goakt_datacenters", .ttl = std::chrono::seconds(30)};
  // Receives warnings. By default, they are discarded.
  Logger log = {};
};

// Keeps each record in the key ID.datacenterrecord of a JetStream bucket, as GoAkt does. The bucket
// is created whenever it is missing, and never changed. NATS has no leases: it removes entries at
// the maximum age of the bucket, and does not report that. Does not connect yet.
std::unique_ptr<ControlPlane> make_nats(NatsOptions options);

// The factory for Adapters::control_planes, which reads nats.* and datacenter.*.
std::unique_ptr<ControlPlane> nats_from_settings(const config::Settings& settings,
                                                 const Logger& log);

}  // namespace goakt::controlplane
