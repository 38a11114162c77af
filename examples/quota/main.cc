#include <goakt/goakt.h>
#include <goakt/remote/wire/fields.h>
#include <goakt/run_node.h>

#include <httplib.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>

namespace quota {

using namespace std::chrono_literals;
using goakt::wire::describe;
using goakt::wire::field;

struct Settings {
  std::string host = "127.0.0.1";
  std::uint16_t port = 8080;
  std::int64_t limit = 100;
};

struct Hit {
  std::int64_t cost = 1;
  static constexpr auto fields = describe(field("cost", &Hit::cost));
};

struct Usage {
  std::int64_t used = 0;
  static constexpr auto fields = describe(field("used", &Usage::used));
};

const goakt::metrics::Counter responses("quota_responses_total", "Responses by status.", "status");

// The quota of one user. It is full again when the grain has been idle for a minute.
class Quota final : public goakt::Actor {
  goakt::Result<Usage> hit(const Hit& m) {
    if (m.cost < 0) return goakt::fail("quota.Invalid", "the cost is negative");
    if (m.cost > settings_->limit - used_) return goakt::fail("quota.Exceeded", "try again later");
    return Usage{used_ += m.cost};
  }

  const goakt::Configured<Settings> settings_;
  std::int64_t used_ = 0;

 public:
  explicit Quota(goakt::Configured<Settings> settings) : settings_(std::move(settings)) {}

  static constexpr std::string_view kind = "quota";
  static constexpr auto handles = goakt::handlers(&Quota::hit);
};

void serve_hit(goakt::ActorSystem& system, const httplib::Request& in, httplib::Response& out) {
  const auto span =
      goakt::Span::of_request(system, "POST /hits/{user}", in.get_header_value("traceparent"));
  const auto usage = system.ask<Usage>(goakt::GrainId(Quota::kind, in.matches[1].str()),
                                       goakt::Message::of(Hit{}).with_context(span.context()), 5s);
  out.status = usage ? 200 : usage.error().type_name() == "quota.Exceeded" ? 429 : 503;
  out.set_content((usage ? std::to_string(usage->used) : usage.error().message()) + "\n",
                  "text/plain");
  responses.with(std::to_string(out.status)).add();
}

class Server {
 public:
  goakt::Status start(goakt::ActorSystem& system, const Settings& settings) {
    http_.Post("/hits/([^/]+)",
               [&system](const auto& in, auto& out) { serve_hit(system, in, out); });
    http_.set_payload_max_length(1024);
    // By default, a second server could listen on the same port.
    http_.set_socket_options([](int socket) {
      const int yes = 1;
      ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    });
    if (!http_.bind_to_port(settings.host, settings.port))
      return goakt::fail(goakt::ErrorCode::address_in_use, "quota.port: cannot listen");
    listener_ = std::async(std::launch::async, [this] { http_.listen_after_bind(); });
    // An earlier stop() would have no effect.
    while (!http_.is_running() && listener_.wait_for(1ms) == std::future_status::timeout) {
    }
    return check();
  }

  goakt::Status check() const {
    if (http_.is_running()) return {};
    return goakt::fail("quota.NotListening", "the HTTP server has ended");
  }

  // Returns when the requests in flight have their responses.
  goakt::Status stop() {
    http_.stop();
    listener_.get();
    return {};
  }

 private:
  httplib::Server http_;
  std::future<void> listener_;
};

void set_up(goakt::Plugin& plugin) {
  const auto settings = plugin.settings<Settings>(
      "quota",
      {{"host", &Settings::host, {.doc = "address of the HTTP server"}},
       {"port", &Settings::port, {.doc = "port of the HTTP server", .min = 1}},
       {"limit", &Settings::limit, {.doc = "requests per user", .reload = true, .min = 0}}});
  plugin.message<Hit>("quota.hit");
  plugin.message<Usage>("quota.usage");
  plugin.grain<Quota>({.deactivate_after = 1min}, settings);
  plugin.metrics(responses);

  const auto server = std::make_shared<Server>();
  plugin.on_start([=](goakt::ActorSystem& system) { return server->start(system, *settings); });
  plugin.on_stop([=](goakt::ActorSystem&) { return server->stop(); });
  plugin.readiness_check("http", [=](goakt::ActorSystem&) { return server->check(); });
}

}  // namespace quota

int main(int argc, char** argv) {
  return goakt::run_node(argc, argv, "quota", quota::set_up);
}
