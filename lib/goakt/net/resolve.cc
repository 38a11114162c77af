#include "goakt/net/resolve.h"

#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/reactor_core.h"

#include <boost/asio/ip/tcp.hpp>

namespace goakt::net {

namespace {

namespace ip = boost::asio::ip;

Endpoint to_endpoint(const ip::tcp::endpoint& found) {
  if (found.address().is_v4())
    return Endpoint::v4(found.address().to_v4().to_bytes(), found.port());
  const ip::address_v6 v6 = found.address().to_v6();
  return Endpoint::v6(v6.to_bytes(), found.port(), static_cast<std::uint32_t>(v6.scope_id()));
}

struct Resolution final : internal::LoopResource, std::enable_shared_from_this<Resolution> {
  Resolution(std::shared_ptr<internal::LoopCore> owner, std::string host,
             Function<void(Result<std::vector<Endpoint>>)> callback)
      : loop(std::move(owner)),
        resolver(loop->table->reactor->context),
        name(std::move(host)),
        done(std::move(callback)) {}

  void start(std::uint16_t port_number) {
    port = port_number;
    if (loop->is_stopping) return on_loop_stop();
    loop->resources.insert(this);
    pending = shared_from_this();
    resolver.async_resolve(
        name, std::to_string(port), ip::tcp::resolver::numeric_service,
        [weak = weak_from_this()](const boost::system::error_code& error,
                                  const ip::tcp::resolver::results_type& all) {
          if (const auto self = weak.lock())
            self->loop->post([self, error, all] { self->on_resolved(error, all); });
        });
  }

  void on_resolved(const boost::system::error_code& error,
                   const ip::tcp::resolver::results_type& all) {
    std::vector<Endpoint> found;
    for (const auto& entry : all) found.push_back(to_endpoint(entry.endpoint()));
    // RFC 6761: localhost is the loopback address, even if the hosts file lacks it.
    if (found.empty() && name == "localhost") found.push_back(Endpoint::v4({127, 0, 0, 1}, port));
    if (found.empty())
      return end(fail(ErrorCode::unreachable,
                      "resolve " + name + ": " + (error ? error.message() : "has no address")));
    end(std::move(found));
  }

  void end(Result<std::vector<Endpoint>> result) {
    const auto self = std::move(pending);
    loop->resources.erase(this);
    if (auto callback = std::move(done)) callback(std::move(result));
  }

  void on_loop_stop() override {
    resolver.cancel();
    end(fail(ErrorCode::system_shutting_down));
  }

  std::shared_ptr<Resolution> pending;  // this object, until end()
  std::shared_ptr<internal::LoopCore> loop;
  ip::tcp::resolver resolver;
  std::string name;
  std::uint16_t port = 0;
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
