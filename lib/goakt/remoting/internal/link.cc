#include "goakt/remoting/internal/link.h"

#include "goakt/actor/system.h"

#include <utility>

namespace goakt::remoting {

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
  LinkWork work{.frame = std::move(frame),
                .deadline = deadline,
                .on_response = std::move(on_response),
                .audience = audience};
  if (connector_->is_legacy()) return call_legacy(std::move(work));
  submit(std::move(work));
}

void Link::call_legacy(LinkWork work) {
  connector_->on_legacy_use();
  if (work.audience == Audience::goaktd) return work.on_response(fail(kNotGoaktd));
  work.on_response = [connector = connector_, on_response = std::move(work.on_response)](
                         Result<std::string_view> response) mutable {
    if (!response && !response.error().is(ErrorCode::request_timeout))
      connector->on_legacy_failure();
    on_response(std::move(response));
  };
  legacy_->submit(std::move(work));
}

void Link::fail_call(ClientConnection::ResponseHandler& on_response, Error why) {
  ++requests_;
  ++failed_requests_;
  on_response(unexpected(std::move(why)));
}

void Link::dial(TimePoint /*deadline*/, Dialed done) {
  if (traffic_ == Traffic::tells) return connector_->connect(traffic_, std::move(done));
  if (legacy_) return connector_->connect_duplex(traffic_, std::move(done));
  connector_->connect_legacy(traffic_, std::move(done));
}

void Link::send(ClientConnection* connection, LinkWork& work) {
  if (connection == nullptr) return call_legacy(std::move(work));
  if (work.task) return work.task(connection);
  if (work.audience == Audience::goaktd && !connection->is_goaktd())
    return work.on_response(fail(kNotGoaktd));
  ++requests_;
  connection->enqueue(
      std::move(work.frame), work.deadline,
      [self = std::static_pointer_cast<Link>(shared_from_this()),
       on_response = std::move(work.on_response)](Result<std::string_view> response) mutable {
        if (!response) ++self->failed_requests_;
        on_response(std::move(response));
      });
}

void Link::reject(LinkWork& work, const Error& why) {
  if (work.task) return work.task(unexpected(why.clone()));
  fail_call(work.on_response, why.clone());
}

void Link::on_lost(const ClientConnection& connection) {
  ++lost_connections_;
  if (traffic_ == Traffic::tells && !connection.is_duplex()) connector_->on_legacy_failure();
}

TimePoint Link::now() const {
  return runtime_.clock().now();
}

void Link::wake_at(TimePoint time, std::function<void()> task) {
  runtime_.at(time, std::move(task));
}

bool Link::has_timers() const {
  return runtime_.system().is_running();
}

void Link::add_stats(ClientStats& sums) const {
  sums.requests += requests_;
  sums.failed_requests += failed_requests_;
}

}  // namespace goakt::remoting
