#include "tests/simulation/goaktd/os/sockets.h"

#include <algorithm>
#include <netinet/in.h>
#include <sys/socket.h>

namespace sim::os {

namespace {

// The defaults of Linux.
constexpr Duration kConnectRetryDelay = std::chrono::seconds(1);
constexpr Duration kConnectTimeout = std::chrono::seconds(127);
constexpr Duration kSendRetryDelay = std::chrono::milliseconds(200);
constexpr Duration kMaxRetryDelay = std::chrono::seconds(120);
constexpr Duration kSendTimeout = std::chrono::minutes(15);

Network& network() {
  return Network::instance();
}

}  // namespace

long Socket::bind(Endpoint local) {
  if (local.address != INADDR_ANY && network().route(host_, local.address) != &host_)
    return -EADDRNOTAVAIL;
  if (local.port == 0) local.port = network().unused_port();
  Socket*& owner = network().port(host_, protocol_, local.port);
  if (owner != nullptr) return -EADDRINUSE;
  owner = this;
  local_ = local;
  return 0;
}

void Socket::close() {
  if (Socket*& owner = network().port(host_, protocol_, local_.port); owner == this)
    owner = nullptr;
}

Socket* Socket::receiver_at(const Host& host, Endpoint endpoint) const {
  Socket* const socket = network().port(host, protocol_, endpoint.port);
  if (socket == nullptr) return nullptr;
  const std::uint32_t bound = socket->local_.address;
  return bound == INADDR_ANY || bound == endpoint.address ? socket : nullptr;
}

// -- UDP

UdpSocket::UdpSocket(Host& host) : Socket(host, IPPROTO_UDP) {}

long UdpSocket::send_to(std::string_view bytes, Endpoint to) {
  Host* const host = network().route(host_, to.address);
  if (host == nullptr) return -ENETUNREACH;
  if (network().carries(host_, *host))
    after(network().latency(host_, *host),
          [this, alive = shared_from_this(), host, to, packet = std::string(bytes)] {
            auto* const receiver = static_cast<UdpSocket*>(receiver_at(*host, to));
            if (receiver == nullptr) return;
            receiver->packets_.emplace_back(Endpoint{host_.address, local_.port}, packet);
            receiver->changed();
          });
  return std::ssize(bytes);
}

long UdpSocket::receive_from(std::span<char> buffer, Endpoint& from) {
  if (packets_.empty()) return -EAGAIN;
  from = packets_.front().first;
  const std::size_t size = packets_.front().second.copy(buffer.data(), buffer.size());
  packets_.pop_front();
  return static_cast<long>(size);
}

// -- TCP: the calls of a process

TcpSocket::TcpSocket(Host& host) : Socket(host, IPPROTO_TCP) {}

std::pair<std::shared_ptr<TcpSocket>, std::shared_ptr<TcpSocket>> TcpSocket::make_pair(Host& host) {
  const std::pair ends(std::make_shared<TcpSocket>(host), std::make_shared<TcpSocket>(host));
  ends.first->link(*ends.second);
  ends.second->link(*ends.first);
  ends.first->state_ = ends.second->state_ = State::connected;
  return ends;
}

short TcpSocket::readiness() const {
  if (state_ == State::listening) return backlog_.empty() ? 0 : POLLIN;
  if (state_ == State::ended) return POLLIN | POLLOUT | POLLHUP | (error_ != 0 ? POLLERR : 0);
  if (state_ != State::connected) return 0;
  return has_ended_input_ ? POLLOUT | POLLIN | POLLRDHUP
                          : static_cast<short>(POLLOUT | (unread_.empty() ? 0 : POLLIN));
}

long TcpSocket::read(std::span<char> buffer) {
  const long size = peek(buffer);
  if (size > 0) unread_.erase(0, static_cast<std::size_t>(size));
  return size;
}

long TcpSocket::peek(std::span<char> buffer) {
  if (!unread_.empty()) return static_cast<long>(unread_.copy(buffer.data(), buffer.size()));
  if (has_ended_input_) return 0;
  return state_ == State::ended ? -take_error() : -EAGAIN;
}

long TcpSocket::write(std::string_view bytes) {
  if (state_ == State::connecting) return -EAGAIN;
  if (error_ != 0) return -take_error();
  if (state_ != State::connected || has_ended_output_) return -EPIPE;
  unsent_ += bytes;
  start_sending();
  return std::ssize(bytes);
}

void TcpSocket::close() {
  Socket::close();
  is_closed_ = true;
  for (const auto& waiting : std::exchange(backlog_, {})) {
    waiting->options_.resets_on_close = true;
    waiting->close();
  }
  if (state_ == State::connected && unread_.empty() && !options_.resets_on_close)
    return shut_down(SHUT_WR);
  state_ = State::ended;
  if (const auto peer = peer_.lock(); peer && exists() && network().carries(host_, peer->host_))
    after(network().latency(host_, peer->host_), [peer] { peer->end(ECONNRESET); });
}

std::shared_ptr<TcpSocket> TcpSocket::accept() {
  if (backlog_.empty()) return nullptr;
  const std::shared_ptr<TcpSocket> accepted = backlog_.front();
  backlog_.pop_front();
  return accepted;
}

long TcpSocket::connect(Endpoint remote) {
  remote_host_ = network().route(host_, remote.address);
  if (remote_host_ == nullptr) return -ENETUNREACH;
  if (remote_host_ != &host_) ++host_.connects;
  remote_ = remote;
  local_ = {remote_host_ == &host_ ? remote.address : host_.address, network().unused_port()};
  state_ = State::connecting;
  send(kConnectRetryDelay, now() + kConnectTimeout);
  return -EINPROGRESS;
}

void TcpSocket::shut_down(int how) {
  if (state_ == State::listening) return close();
  if (how == SHUT_RD || state_ != State::connected) return;
  has_ended_output_ = true;
  start_sending();
}

void TcpSocket::set_options(const Options& options) {
  options_ = options;
  if (options.keeps_alive) keep_alive(++options_version_, 0);
}

// -- TCP: packets

void TcpSocket::link(TcpSocket& peer) {
  peer_ = peer.self();
  remote_host_ = &peer.host_;
}

void TcpSocket::start_sending() {
  if (std::exchange(is_sending_, true)) return;
  const bool has_timeout = options_.user_timeout > Duration::zero();
  send(kSendRetryDelay, now() + (has_timeout ? options_.user_timeout : kSendTimeout));
}

// One packet takes all that is unsent when it arrives.
void TcpSocket::send(Duration retry_delay, TimePoint deadline) {
  after(network().latency(host_, *remote_host_), [=, this, alive = self()] {
    if (state_ == State::ended || !exists()) return;
    if (network().rejects(host_, *remote_host_))
      return end(state_ == State::connecting ? ECONNREFUSED : ECONNRESET);
    if (network().connects(host_, *remote_host_))
      return state_ == State::connecting ? arrive_at_listener() : arrive_at_peer();
    if (now() + retry_delay >= deadline)
      return after(deadline - now(), [alive] { alive->end(ETIMEDOUT); });
    after(retry_delay, [=] { alive->send(std::min(2 * retry_delay, kMaxRetryDelay), deadline); });
  });
}

void TcpSocket::arrive_at_listener() {
  auto* const listener = static_cast<TcpSocket*>(receiver_at(*remote_host_, remote_));
  if (listener == nullptr || listener->state_ != State::listening)
    return respond([this] { end(ECONNREFUSED); });
  const auto accepted = std::make_shared<TcpSocket>(*remote_host_);
  accepted->state_ = State::connected;
  accepted->local_ = remote_;
  accepted->remote_ = local_;
  accepted->link(*this);
  link(*accepted);
  listener->backlog_.push_back(accepted);
  listener->changed();
  respond([this] {
    if (state_ == State::connecting) state_ = State::connected;
    changed();
  });
}

void TcpSocket::arrive_at_peer() {
  is_sending_ = false;
  const std::shared_ptr<TcpSocket> peer = peer_.lock();
  if (!peer || !peer->exists() || peer->state_ == State::ended ||
      (peer->is_closed_ && !unsent_.empty()))
    return respond([this] { end(ECONNRESET); });
  if (unsent_.empty() && peer->has_ended_input_ == has_ended_output_) return;
  peer->unread_ += std::exchange(unsent_, {});
  peer->has_ended_input_ = has_ended_output_;
  peer->changed();
}

void TcpSocket::keep_alive(int options_version, int failures) {
  after(options_.keep_alive_interval, [=, this, weak = weak_from_this()] {
    const auto alive = weak.lock();
    if (!alive || options_version != options_version_ || is_closed_ || state_ == State::ended)
      return;
    if (state_ != State::connected || is_sending_) return keep_alive(options_version, 0);
    if (network().connects(host_, *remote_host_)) {
      arrive_at_peer();
      return keep_alive(options_version, 0);
    }
    const bool gives_up =
        options_.user_timeout > Duration::zero()
            ? (failures + 1) * options_.keep_alive_interval >= options_.user_timeout
            : failures >= options_.keep_alive_probes;
    if (failures > 0 && gives_up) return end(ETIMEDOUT);
    keep_alive(options_version, failures + 1);
  });
}

void TcpSocket::respond(std::function<void()> response) {
  after(network().latency(*remote_host_, host_), [alive = self(), response] { response(); });
}

void TcpSocket::end(int error) {
  if (std::exchange(state_, State::ended) == State::ended) return;
  error_ = error;
  changed();
}

}  // namespace sim::os
