#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/testkit/cluster/etcd_model.h"
#include "tests/simulation/goaktd/os/scheduler.h"

#include <string>

namespace sim::goaktd {

// A process that serves an EtcdModel through the JSON gateway of etcd, so the nodes use their real
// client. It must exist until the end of the simulation.
class EtcdServer {
 public:
  explicit EtcdServer(os::Host& host);
  EtcdServer(const EtcdServer&) = delete;

  void start();

  void kill() { os::kill(*process_); }

  // Call it while the server does not run.
  void lose_data() { model_.clear(); }

  os::Host& host() const { return host_; }

  std::string url() const;

 private:
  using Json = goakt::Json;

  void serve(int connection);
  goakt::Result<Json> respond(const std::string& path, const Json& request);
  goakt::Result<Json> run_transaction(const Json& request);
  Json read_range(const Json& request) const;
  void stream_changes(int connection, const Json& request);
  Json header() const;

  os::Host& host_;
  os::Process* process_ = nullptr;
  goakt::testkit::EtcdModel model_{goakt::SystemClock::instance()};
};

}  // namespace sim::goaktd
