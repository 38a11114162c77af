#include "goakt/net/http/server/responder.h"

#include "goakt/net/http/server/internal/http_session.h"

#include <utility>

namespace goakt::http::server {

using internal::Session;

// All steps of a stream are posted, also on the connection's loop. That keeps them in order when
// the handle changes threads, and no callback runs within a method of the handle.

Stream& Stream::operator=(Stream&& other) noexcept {
  Stream taken(std::move(other));
  std::swap(session_, taken.session_);
  return *this;
}

Stream::~Stream() {
  if (session_) session_->post([](Session& session) { session.drop(); });
}

void Stream::write(std::string piece, net::Function<void()> ready) {
  write(net::Bytes::own(std::move(piece)), std::move(ready));
}

void Stream::write(net::Bytes piece, net::Function<void()> ready) {
  if (!session_) return;
  session_->post([piece = std::move(piece), ready = std::move(ready)](Session& session) mutable {
    session.write(std::move(piece), std::move(ready));
  });
}

void Stream::wait(Duration delay, net::Function<void()> done) {
  if (!session_) return;
  session_->post([delay, done = std::move(done)](Session& session) mutable {
    session.wait(delay, std::move(done));
  });
}

void Stream::extend_write_timeout(Duration timeout) {
  if (session_)
    session_->post([timeout](Session& session) { session.extend_write_timeout(timeout); });
}

void Stream::end() {
  if (const auto ended = std::move(session_))
    ended->post([](Session& session) { session.end_stream(); });
}

bool Stream::is_canceled() const {
  return !session_ || session_->is_canceled();
}

Responder::Responder(std::shared_ptr<Session> session) : session_(std::move(session)) {}

Responder& Responder::operator=(Responder&& other) noexcept {
  Responder taken(std::move(other));
  std::swap(session_, taken.session_);
  return *this;
}

Responder::~Responder() {
  if (session_) send({.status = 500});
}

void Responder::send(Response response) {
  const auto answered = std::move(session_);
  if (!answered) return;
  if (answered->loop().is_current()) return answered->respond(std::move(response));
  answered->post([response = std::move(response)](Session& session) mutable {
    session.respond(std::move(response));
  });
}

Stream Responder::stream(Response head) {
  Stream stream;
  stream.session_ = std::move(session_);
  if (!stream.session_) return stream;
  stream.session_->post([head = std::move(head)](Session& session) mutable {
    session.begin_stream(std::move(head));
  });
  return stream;
}

void Responder::watch_client(net::Function<void()> gone) const {
  if (session_->loop().is_current()) return session_->watch_client(std::move(gone));
  session_->post([gone = std::move(gone)](Session& session) mutable {
    session.watch_client(std::move(gone));
  });
}

net::Loop Responder::loop() const {
  return session_->loop();
}

}  // namespace goakt::http::server
