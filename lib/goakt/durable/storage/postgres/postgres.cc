#include "goakt/durable/storage/postgres/postgres.h"

#include "goakt/base/clock.h"
#include "goakt/durable/storage/postgres/hosts.h"
#include "goakt/durable/storage/postgres/internal/connection.h"
#include "goakt/durable/storage/postgres/internal/libpq_session.h"
#include "goakt/durable/storage/postgres/internal/server_lease.h"

#include <chrono>
#include <string>
#include <utility>

namespace goakt::storage {

namespace postgres {
namespace {

class ServerEngine final : public Engine {
 public:
  explicit ServerEngine(std::shared_ptr<Store> store,
                        std::shared_ptr<const SharedLeasePass> pass = {})
      : store_(std::move(store)), pass_(std::move(pass)) {}

  std::unique_ptr<Connection> connect(std::string_view system) override {
    return share_sessions(1)(system);
  }

  Connector share_sessions(std::size_t limit) override {
    return
        [this, sessions = std::make_shared<SessionPool>(store_, limit)](std::string_view system) {
          Caller caller{std::string(system), /*is_subject_to_lease=*/!system.empty(), pass_};
          return std::make_unique<ServerConnection>(store_, sessions, std::move(caller));
        };
  }

  Result<std::unique_ptr<Connection>> check(std::string_view system) override {
    const TimePoint deadline = time_after(SystemClock::instance().now(), store_->options().timeout);
    GOAKT_CHECK(store_->open_session({std::string(system)}, Store::Purpose::check,
                                     TimeLimit::until(deadline)));
    auto unmigrated = store_->without_migration();
    return unmigrated ? ServerEngine(std::move(unmigrated)).connect({}) : nullptr;
  }

  std::uint64_t migration_waits() const override { return store_->migration_waits(); }

  KnownCommits* known_commits() const override { return store_->options().known_commits; }

  std::unique_ptr<LeaseConnection> connect_lease(std::string_view system,
                                                 Duration timeout) override {
    return std::make_unique<ServerLease>(
        store_, Caller{.system = std::string(system), .pass = pass_, .is_lease = true}, timeout);
  }

  std::shared_ptr<Engine> for_member(const std::shared_ptr<const SharedLeasePass>& pass) override {
    return std::make_shared<ServerEngine>(store_, pass);
  }

 private:
  const std::shared_ptr<Store> store_;
  const std::shared_ptr<const SharedLeasePass> pass_;
};

}  // namespace

std::shared_ptr<Engine> open_engine(std::shared_ptr<Store> store) {
  return std::make_shared<ServerEngine>(std::move(store));
}

}  // namespace postgres

std::shared_ptr<Engine> open_postgres(std::function<Result<std::string>()> url,
                                      const EngineOptions& options, std::string schema,
                                      const Logger& log,
                                      std::function<Status(const std::string&)> accept) {
  const SqlSchema sql{postgres::sql_files()};
  return postgres::open_engine(std::make_shared<postgres::Store>(
      sql, std::move(url), std::move(schema), options, log, std::move(accept)));
}

std::vector<std::string> postgres_hosts(const std::string& url) {
  std::vector<std::string> hosts;
  auto targets =
      postgres::find_targets(url, SystemClock::instance().now() + std::chrono::seconds(5));
  if (!targets) return hosts;
  for (postgres::Target& target : *targets) {
    const std::string& host = target["hostaddr"].empty() ? target["host"] : target["hostaddr"];
    if (!postgres::is_unix_socket(host)) hosts.push_back(host);
  }
  return hosts;
}

}  // namespace goakt::storage
