#include "goakt/remote/internal/link.h"

#include "goakt/actor/system.h"

#include <utility>

namespace goakt::remote {

Link::Link(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
           std::shared_ptr<Link> legacy)
    : Base(net::LinkOptions()),
      runtime_(runtime),
      traffic_(traffic),
      connector_(std::move(connector)),
      legacy_(std::move(legacy)) {}

Link::Link(const RemoteAccess& runtime, std::shared_ptr<Connector> connector,
           std::size_t max_idle_connections)
    : Base(net::LinkOptions{.max_connections = net::LinkOptions::kOnePerCall,
                            .max_idle_connections = max_idle_connections}),
      runtime_(runtime),
      traffic_(Traffic::requests),
      connector_(std::move(connector)) {}

void Link::call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response,
                Audience audience) {
  begin({deadline, LinkWork::Request{std::move(frame), std::move(on_response), audience}});
}

void Link::ask(OutgoingAsk ask, TimePoint deadline) {
  // The dial to a peer that has failed may take the whole time of the ask.
  if (ask.is_returnable() && is_lost_) return ask.give_back(runtime_);
  begin({deadline, std::move(ask)});
}

void Link::begin(LinkWork work) {
  if (connector_->is_legacy()) return call_legacy(std::move(work));
  submit(std::move(work));
}

void Link::call_legacy(LinkWork work) {
  connector_->on_legacy_use();
  if (auto* request = std::get_if<LinkWork::Request>(&work.what);
      request != nullptr && request->audience == Audience::goaktd)
    return request->on_response(fail(kNotGoaktd));
  if (auto* asked = std::get_if<OutgoingAsk>(&work.what);
      asked != nullptr && asked->is_returnable())
    return asked->give_back(runtime_);
  legacy_->submit(std::move(work));
}

void Link::count_unsent(const Error& why) {
  ++requests_;
  count_failure(why);
}

void Link::count_failure(const Error& why) {
  ++failed_requests_;
  const bool has_legacy_calls = traffic_ != Traffic::tells && !legacy_;
  if (has_legacy_calls && !why.is(ErrorCode::request_timeout)) connector_->on_legacy_failure();
}

void Link::dial(TimePoint /*deadline*/, Dialed done) {
  if (traffic_ == Traffic::tells) return connector_->connect(traffic_, std::move(done));
  Dialed observed = [weak = weak_from_this(),
                     done = std::move(done)](Result<ConnectionPtr> made) mutable {
    if (const auto self = weak.lock(); self && made && *made)
      static_cast<Link&>(*self).observe_calls(*made);
    done(std::move(made));
  };
  if (legacy_) return connector_->connect_duplex(traffic_, std::move(observed));
  connector_->connect_legacy(traffic_, std::move(observed));
}

void Link::observe_calls(const ConnectionPtr& connection) {
  connection->on_failure([weak = weak_from_this()](const Error& why) {
    if (const auto self = weak.lock()) static_cast<Link&>(*self).count_failure(why);
  });
  MutexLock lock(dialed_mutex_);
  if (dialed_.size() == dialed_.capacity())
    std::erase_if(dialed_, [](const auto& earlier) { return earlier.expired(); });
  dialed_.push_back(connection);
}

void Link::break_off(const Error& why) {
  MutexLock lock(dialed_mutex_);
  const auto dialed = std::exchange(dialed_, {});
  lock.unlock();
  for (const auto& weak : dialed)
    if (const ConnectionPtr connection = weak.lock())
      connection->post([connection, error = why.clone()] { connection->end(error); });
}

void Link::send(ClientConnection* connection, LinkWork& work) {
  if (is_lost_) is_lost_ = false;
  if (connection == nullptr) return call_legacy(std::move(work));
  if (auto* task = std::get_if<LinkWork::Task>(&work.what)) return (*task)(connection);
  auto* const request = std::get_if<LinkWork::Request>(&work.what);
  if (request != nullptr && request->audience == Audience::goaktd && !connection->is_goaktd())
    return request->on_response(fail(kNotGoaktd));
  ++requests_;
  if (request == nullptr)
    return connection->ask(std::get<OutgoingAsk>(std::move(work.what)), work.deadline);
  connection->enqueue(std::move(request->frame), work.deadline, std::move(request->on_response));
}

void Link::reject(LinkWork& work, const Error& why) {
  if (auto* task = std::get_if<LinkWork::Task>(&work.what)) return (*task)(unexpected(why.clone()));
  count_unsent(why);
  auto* const asked = std::get_if<OutgoingAsk>(&work.what);
  if (asked == nullptr)
    return std::get<LinkWork::Request>(work.what).on_response(unexpected(why.clone()));
  // The ask has not been sent, and its grain may have left the peer long ago. Even after a timeout
  // it is given back, which drops the cached address. These two errors are the same for any peer.
  if (asked->is_returnable() && !why.is(ErrorCode::remoting_disabled) &&
      !why.is(ErrorCode::system_shutting_down))
    return asked->give_back(runtime_);
  asked->fail(why.clone());
}

void Link::on_lost(const ClientConnection& connection) {
  ++lost_connections_;
  is_lost_ = true;
  if (traffic_ == Traffic::tells && !connection.is_duplex()) connector_->on_legacy_failure();
}

TimePoint Link::now() const {
  return runtime_.clock().now();
}

void Link::wake_at(TimePoint time, std::function<void()> task) {
  runtime_.tasks().at(time, std::move(task));
}

bool Link::has_timers() const {
  return runtime_.system().is_running();
}

void Link::add_stats(ClientStats& sums) const {
  sums.requests += requests_;
  sums.failed_requests += failed_requests_;
}

}  // namespace goakt::remote
