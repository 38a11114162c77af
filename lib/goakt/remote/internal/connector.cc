#include "goakt/remote/internal/connector.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/base/host_port.h"
#include "goakt/base/random.h"
#include "goakt/remote/internal/legacy_connection.h"

#include <chrono>
#include <utility>

namespace goakt::remote {

namespace {

constexpr std::chrono::seconds kProbeInterval{30};

using Connected = Result<std::shared_ptr<ClientConnection>>;

}  // namespace

Connector::Connector(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                     const ClientOptions& options, std::string host, std::uint16_t port)
    : runtime_(runtime),
      dialer_(std::move(dialer)),
      protocols_(options.protocols),
      max_silence_(options.tell_timeout),
      serializers_(options.serializers),
      host_(std::move(host)),
      port_(port),
      stream_(Rng::local()() | 1),
      protocol_(protocols_.protocol) {}

bool Connector::is_member() const {
  const auto& directory = runtime_.ports().directory;
  return directory && directory->is_member(join_host_port(host_, port_));
}

void Connector::connect_duplex(Traffic traffic, Done done) {
  const auto self = shared_from_this();
  Done opened = [self, done = std::move(done)](Connected made) mutable {
    if (made && !*made && self->protocols_.protocol == Protocol::duplex)
      return done(fail(ErrorCode::connection_lost, "the peer does not speak the duplex protocol"));
    if (made) {
      self->next_probe_ = *made ? TimePoint::max() : self->runtime_.clock().now() + kProbeInterval;
      self->protocol_ = *made ? Protocol::duplex : Protocol::legacy;
    }
    done(std::move(made));
  };
  DuplexConnection::Options options{traffic, protocols_.allow_duplex_with_goakt, max_silence_,
                                    serializers_};
  if (traffic == Traffic::tells) {
    options.stream = stream_;
    options.attempt = ++attempts_;
  }
  dialer_->dial(host_, port_,
                [self, options,
                 opened = std::move(opened)](Result<std::unique_ptr<Transport>> dialed) mutable {
                  if (!dialed) return opened(unexpected(std::move(dialed).error()));
                  options.is_known_goaktd = self->is_member();
                  DuplexConnection::start(self->runtime_, *std::move(dialed), options,
                                          std::move(opened));
                });
}

void Connector::connect_legacy(Traffic traffic, Done done) {
  dialer_->dial(host_, port_,
                [self = shared_from_this(), traffic,
                 done = std::move(done)](Result<std::unique_ptr<Transport>> dialed) mutable {
                  if (dialed)
                    return done(LegacyConnection::start(self->runtime_, *std::move(dialed), traffic,
                                                        self->serializers_));
                  self->on_legacy_failure();
                  done(unexpected(std::move(dialed).error()));
                });
}

void Connector::connect(Traffic traffic, Done done) {
  if (is_legacy()) return connect_legacy(traffic, std::move(done));
  connect_duplex(traffic, [self = shared_from_this(), traffic,
                           done = std::move(done)](Connected made) mutable {
    if (!made || *made) return done(std::move(made));
    self->connect_legacy(traffic, std::move(done));
  });
}

void Connector::on_legacy_use() {
  TimePoint due = next_probe_;
  const TimePoint now = runtime_.clock().now();
  if (now < due || !next_probe_.compare_exchange_strong(due, now + kProbeInterval)) return;
  connect_duplex(Traffic::requests, [](const Connected& made) {
    if (made && *made) (*made)->close();
  });
}

void Connector::on_legacy_failure() {
  Protocol legacy = Protocol::legacy;
  protocol_.compare_exchange_strong(legacy, protocols_.protocol);
}

}  // namespace goakt::remote
