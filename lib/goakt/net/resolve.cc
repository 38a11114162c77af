#include "goakt/net/resolve.h"

#include "goakt/base/limits.h"
#include "goakt/net/host_names.h"
#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/reactor_core.h"

namespace goakt::net {

namespace {

struct Resolution final : internal::LoopResource, std::enable_shared_from_this<Resolution> {
  Resolution(std::shared_ptr<internal::LoopCore> owner, std::string host,
             Function<void(Result<std::vector<Endpoint>>)> callback)
      : loop(std::move(owner)), name(std::move(host)), done(std::move(callback)) {}

  void start(std::uint16_t port) {
    if (loop->is_stopping) return on_loop_stop();
    loop->resources.insert(this);
    pending = shared_from_this();
    AbandonablePool& lookups = loop->table->reactor->lookups;
    if (lookups.tasks() >= internal::ReactorCore::kMaxLookups) count_limit(Limit::node_lookups);
    lookups.submit([weak = weak_from_this(), host = name, port] {
      if (weak.expired()) return;
      auto found = resolve_host(host, port);
      if (const auto self = weak.lock())
        self->loop->post(
            [self, found = std::move(found)]() mutable { self->end(std::move(found)); });
    });
  }

  void end(Result<std::vector<Endpoint>> result) {
    const auto self = std::move(pending);
    loop->resources.erase(this);
    if (auto callback = std::move(done)) callback(std::move(result));
  }

  void on_loop_stop() override { end(fail(ErrorCode::system_shutting_down)); }

  std::shared_ptr<Resolution> pending;  // this object, until end()
  std::shared_ptr<internal::LoopCore> loop;
  std::string name;
  Function<void(Result<std::vector<Endpoint>>)> done;
};

}  // namespace

void resolve(const Loop& loop, const std::string& name, std::uint16_t port,
             Function<void(Result<std::vector<Endpoint>>)> done) {
  loop.post([core = loop.core(), name, port, done = std::move(done)]() mutable {
    if (auto endpoint = Endpoint::parse(name, port)) return done(std::vector{*endpoint});
    std::make_shared<Resolution>(core, std::move(name), std::move(done))->start(port);
  });
}

}  // namespace goakt::net
