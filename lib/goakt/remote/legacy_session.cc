#include "goakt/remote/legacy_session.h"

#include "goakt/base/checked_time.h"

#include <utility>

namespace goakt::remote {

Session::Session(std::shared_ptr<const Handlers> handlers, std::unique_ptr<Transport> transport,
                 Clock& clock, std::uint32_t max_frame_size, const net::Endpoint& peer)
    : handlers_(std::move(handlers)),
      transport_(std::move(transport)),
      clock_(clock),
      max_frame_size_(max_frame_size),
      peer_(peer) {}

std::size_t Session::on_data(std::string_view bytes) {
  std::size_t consumed = 0;
  while (is_open_ && !is_awaiting_response_) {
    const auto frame = wire::next_frame(bytes.substr(consumed), max_frame_size_);
    if (!frame) {
      close();
      break;
    }
    if (frame->empty()) break;
    if (transport_->is_congested()) {  // until the peer has read its responses
      transport_->pause();
      break;
    }
    consumed += frame->size();
    if (!handle(*frame)) break;
  }
  return is_open_ ? consumed : bytes.size();
}

bool Session::handle(std::string_view bytes) {
  const auto frame = wire::parse_frame(bytes, wire::FrameKind::request);
  const Handler* handler = frame ? handlers_->find(frame->type_name) : nullptr;
  if (handler == nullptr) {
    close();
    return false;
  }
  Request request{.body = frame->body, .metadata = {}, .deadline = {}, .peer = peer_};
  if (!frame->metadata.empty()) {
    auto metadata = wire::Metadata::parse(frame->metadata);
    if (!metadata) {
      close();
      return false;
    }
    request.metadata = *std::move(metadata);
    if (request.metadata.remaining)
      request.deadline = time_after(clock_.now(), *request.metadata.remaining);
  }
  handler_state_.store(HandlerState::running, std::memory_order_relaxed);
  (*handler)(request, Responder(shared_from_this()));
  if (handler_state_.exchange(HandlerState::returned, std::memory_order_acq_rel) ==
      HandlerState::responded)
    return send_response();
  is_awaiting_response_ = true;
  transport_->pause();
  return false;
}

void Session::write(net::Bytes frame) {
  response_ = std::move(frame);
  on_response();
}

void Session::abort() {
  is_aborted_ = true;
  on_response();
}

void Session::on_response() {
  if (handler_state_.exchange(HandlerState::responded, std::memory_order_acq_rel) ==
      HandlerState::running)
    return;
  transport_->post([self = shared_from_this()] {
    if (!self->is_open_) return;
    self->is_awaiting_response_ = false;
    if (self->send_response()) self->transport_->resume();
  });
}

bool Session::send_response() {
  if (is_aborted_ || !transport_->send(std::exchange(response_, {}))) {
    close();
    return false;
  }
  return true;
}

void Session::on_drained() {
  if (is_open_ && !is_awaiting_response_) transport_->resume();
}

void Session::on_close(Status) {
  is_open_ = false;
}

void Session::close() {
  is_open_ = false;
  transport_->close();
}

}  // namespace goakt::remote
