#include "controlplane/etcd/etcd_control_plane.h"

#include "goakt/base/async/completion.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/net/etcd/etcd_client.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::controlplane {

namespace {

using std::chrono::seconds;

// Converts a datacenter id to the etcd key of its record, and an etcd entry back to a record.
class EtcdKeys {
 public:
  explicit EtcdKeys(std::string name_space) : prefix_(std::move(name_space)) {
    prefix_.erase(0, prefix_.find_first_not_of(" \t"));
    prefix_.erase(prefix_.find_last_not_of(" \t") + 1);
    if (!prefix_.ends_with('/')) prefix_ += '/';
  }

  const std::string& prefix() const { return prefix_; }

  std::string key_of(const std::string& id) const { return prefix_ + id + std::string(kSuffix); }

  // Returns nothing if the key is not that of a record.
  std::optional<Record> record_of(const etcd::KeyValue& entry) const {
    const std::size_t fixed = prefix_.size() + kSuffix.size();
    if (entry.key.size() <= fixed || !entry.key.ends_with(kSuffix)) return std::nullopt;
    return Record::decode(entry.key.substr(prefix_.size(), entry.key.size() - fixed),
                          static_cast<Version>(entry.revision), entry.value);
  }

 private:
  static constexpr std::string_view kSuffix = "/datacenterrecord";

  std::string prefix_;
};

class EtcdListener final : public etcd::WatchListener {
 public:
  EtcdListener(const EtcdKeys& keys, ControlPlane::Listener listener)
      : keys_(keys), listener_(std::move(listener)) {}

  void on_reset() override { listener_({Event::Kind::reset}); }

  void on_put(const etcd::KeyValue& entry) override {
    if (auto record = keys_.record_of(entry)) listener_({Event::Kind::upsert, *std::move(record)});
  }

  void on_delete(const std::string& key, etcd::Revision revision) override {
    if (auto record = keys_.record_of({key, {}, revision}))
      listener_({Event::Kind::remove, *std::move(record)});
  }

 private:
  const EtcdKeys& keys_;
  const ControlPlane::Listener listener_;
};

class EtcdWatch final : public Watch {
 public:
  EtcdWatch(etcd::Client& client, const EtcdKeys& keys, ControlPlane::Listener listener)
      : listener_(keys, std::move(listener)),
        watch_(client.watch(keys.prefix(), false, listener_)) {}

 private:
  EtcdListener listener_;
  etcd::Watch watch_;
};

class EtcdControlPlane final : public ControlPlane {
 public:
  explicit EtcdControlPlane(EtcdOptions options)
      : ControlPlane(std::max(std::chrono::floor<seconds>(options.ttl), seconds(1)),
                     SystemClock::instance()),
        keys_(std::move(options.name_space)),
        client_(std::move(options.client)) {}

  Status deregister(const std::string& id) override {
    GOAKT_CHECK(commit({.conditions = {}, .writes = {{.key = keys_.key_of(id)}}}));
    return {};
  }

  Result<std::optional<Record>> get(const std::string& id) override {
    GOAKT_TRY(const auto entry, entry_of(id));
    return entry ? keys_.record_of(*entry) : std::nullopt;
  }

  Result<std::vector<Record>> list() override {
    auto listed = Completion<std::vector<etcd::KeyValue>>::of(
        [&](auto done) { client_.list(keys_.prefix(), std::move(done)); });
    GOAKT_TRY(const auto entries, listed->wait());
    std::vector<Record> records;
    for (const etcd::KeyValue& entry : entries)
      if (auto record = keys_.record_of(entry)) records.push_back(*std::move(record));
    return records;
  }

  std::unique_ptr<Watch> watch(Listener listener) override {
    return std::make_unique<EtcdWatch>(client_, keys_, std::move(listener));
  }

 private:
  Result<std::optional<Version>> put_if(const Record& record, Lease lease) override {
    etcd::Write put{.key = keys_.key_of(record.id),
                    .value = record.encode(),
                    .keeps_lease = lease == Lease::keep};
    if (!put.keeps_lease) {
      GOAKT_TRY(put.lease, lease == Lease::renew ? renew(record.id) : grant());
    }
    const etcd::Condition unchanged{put.key, static_cast<etcd::Revision>(record.version)};
    GOAKT_TRY(const auto result, commit({{unchanged}, {put}}));
    if (!result.succeeded) return std::nullopt;
    return static_cast<Version>(result.revision);
  }

  bool enforces_leases() const override { return true; }

  Result<std::optional<etcd::KeyValue>> entry_of(const std::string& id) {
    const auto start = [&](auto done) { client_.get(keys_.key_of(id), std::move(done)); };
    return block_on_call<std::optional<etcd::KeyValue>>(start);
  }

  Result<etcd::TransactionResult> commit(const etcd::Transaction& transaction) {
    const auto start = [&](auto done) { client_.commit(transaction, std::move(done)); };
    return block_on_call<etcd::TransactionResult>(start);
  }

  Result<etcd::LeaseId> grant() {
    const auto time = std::chrono::floor<seconds>(ttl());
    const auto start = [&](auto done) { client_.grant(time, std::move(done)); };
    return block_on_call<etcd::LeaseId>(start);
  }

  // Restarts the lease of a record and returns it, or a new lease if the record has none.
  Result<etcd::LeaseId> renew(const std::string& id) {
    GOAKT_TRY(const auto entry, entry_of(id));
    if (!entry || entry->lease == 0) return grant();
    const auto start = [&](auto done) { client_.keep_alive(entry->lease, std::move(done)); };
    GOAKT_TRY(const bool is_alive, block_on_call<bool>(start));
    if (!is_alive) return grant();
    return entry->lease;
  }

  const EtcdKeys keys_;
  etcd::Client client_;
};

}  // namespace

std::unique_ptr<ControlPlane> make_etcd(EtcdOptions options) {
  return std::make_unique<EtcdControlPlane>(std::move(options));
}

std::unique_ptr<ControlPlane> etcd_from_settings(const config::Settings& settings, const Logger&) {
  const auto server = config::etcd_connection(settings, config::kDatacenterEtcdConnection);
  const etcd::Credentials user{server.username, server.password};
  return make_etcd({.client = {.endpoints = server.endpoints,
                               .credentials = [user] { return user; },
                               .tls = {.ca_file = server.ca_file,
                                       .cert_file = server.cert_file,
                                       .key_file = server.key_file},
                               .timeout = settings.get(config::kDatacenterRequestTimeout)},
                    .name_space = settings.get(config::kDatacenterEtcdNamespace),
                    .ttl = settings.get(config::kDatacenterTtl)});
}

}  // namespace goakt::controlplane
