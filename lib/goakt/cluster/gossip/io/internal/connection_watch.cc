#include "goakt/cluster/gossip/io/internal/connection_watch.h"

#include "goakt/base/backoff.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace goakt::gossip {

namespace {

constexpr Backoff kReconnectBackoff{std::chrono::milliseconds(250), std::chrono::seconds(30)};

}  // namespace

class ConnectionWatch::Peer final : public net::ConnectionHandler,
                                    public std::enable_shared_from_this<Peer> {
 public:
  Peer(const ConnectionWatch& watch, std::string member, Target target)
      : watch_(watch),
        member_(std::move(member)),
        target_(std::move(target)),
        timer_(watch.loop_) {}

  const Target& target() const { return target_; }

  bool is_connected() const { return is_connected_; }

  void connect() {
    connecting_ = net::connect(
        watch_.loop_, target_.address, watch_.options_, [this](Result<net::Connection> connection) {
          if (!connection) return lost();
          failures_ = 0;
          is_connected_ = true;
          connection_ = *std::move(connection);
          connection_.start(shared_from_this());
          // If this fails, the connection reports its end.
          if (const std::string_view greeting = target_.greeting; !greeting.empty())
            static_cast<void>(connection_.send(greeting));
        });
  }

  // The member is not observed any more.
  void stop() {
    connecting_.cancel();
    timer_.cancel();
    connection_ = net::Connection();
  }

  std::size_t on_data(std::string_view bytes) override { return bytes.size(); }

  void on_close(Status) override { lost(); }

 private:
  void lost() {
    is_connected_ = false;
    timer_.start(kReconnectBackoff.after(++failures_), [this] { connect(); });
    const auto alive = shared_from_this();  // stop() may be called now
    watch_.on_lost_(member_);
  }

  const ConnectionWatch& watch_;
  const std::string member_;
  const Target target_;
  bool is_connected_ = false;
  unsigned failures_ = 0;
  net::Timer timer_;
  net::Connecting connecting_;
  net::Connection connection_;
};

ConnectionWatch::ConnectionWatch(const net::Loop& loop, net::ConnectOptions options, OnLost on_lost)
    : loop_(loop), options_(std::move(options)), on_lost_(std::move(on_lost)) {}

ConnectionWatch::~ConnectionWatch() {
  set_members({});
}

void ConnectionWatch::set_members(const std::map<std::string, Target>& members) {
  std::erase_if(peers_, [&](const auto& item) {
    const auto member = members.find(item.first);
    const bool is_kept = member != members.end() && member->second == item.second->target();
    if (!is_kept) item.second->stop();
    return !is_kept;
  });
  for (const auto& [name, target] : members) {
    if (peers_.contains(name)) continue;
    const auto peer = std::make_shared<Peer>(*this, name, target);
    peers_.emplace(name, peer);
    peer->connect();
  }
}

bool ConnectionWatch::is_connected(const std::string& member) const {
  const auto peer = peers_.find(member);
  return peer != peers_.end() && peer->second->is_connected();
}

}  // namespace goakt::gossip
