#pragma once

#include "goakt/cluster/datacenter/controlplane/control_plane.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace sim::datacenters {

using goakt::controlplane::Event;
using goakt::controlplane::Record;
using goakt::controlplane::Version;

// The data of a control plane. Its owner lets records expire.
struct Server {
  std::map<std::string, Record> records;
  Version revision = 0;
  // Called before a record is written or removed.
  std::function<void(const Event&, bool renews_lease)> on_change = [](const Event&, bool) {};

  const Record* find(const std::string& id) const {
    const auto found = records.find(id);
    return found == records.end() ? nullptr : &found->second;
  }

  void remove(const std::string& id) {
    on_change({Event::Kind::remove, {.id = id, .version = ++revision}}, false);
    records.erase(id);
  }
};

// A client of a Server. Not thread-safe, and without watches.
class MemoryControlPlane : public goakt::controlplane::ControlPlane {
 public:
  MemoryControlPlane(Server& server, goakt::Duration lease, const goakt::Clock& clock)
      : ControlPlane(lease, clock), server_(server) {}

  goakt::Status deregister(const std::string& id) override {
    server_.remove(id);
    return {};
  }

  goakt::Result<std::optional<Record>> get(const std::string& id) override {
    const Record* const record = server_.find(id);
    return record == nullptr ? std::nullopt : std::optional(*record);
  }

  goakt::Result<std::vector<Record>> list() override {
    std::vector<Record> all;
    all.reserve(server_.records.size());
    for (const auto& [id, record] : server_.records) all.push_back(record);
    return all;
  }

  std::unique_ptr<goakt::controlplane::Watch> watch(Listener) override { return nullptr; }

 private:
  goakt::Result<std::optional<Version>> put_if(const Record& record, Lease lease) override {
    const Record* const current = server_.find(record.id);
    if ((current == nullptr ? 0 : current->version) != record.version) return std::nullopt;
    Event event{Event::Kind::upsert, record};
    event.record.version = ++server_.revision;
    server_.on_change(event, lease != Lease::keep);
    server_.records[record.id] = event.record;
    return event.record.version;
  }

  bool enforces_leases() const override { return false; }

  Server& server_;
};

}  // namespace sim::datacenters
