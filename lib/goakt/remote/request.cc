#include "goakt/remote/request.h"

#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/frame.h"

#include <utility>

namespace goakt::remote {

Responder::~Responder() {
  abort();
}

void Responder::send(const google::protobuf::MessageLite& message) {
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, message); !written)
    return fail(wire::to_remote(written.error()));
  send(net::Bytes::own(std::move(frame)));
}

void Responder::send(net::Bytes frame) {
  if (auto writer = std::exchange(writer_, nullptr)) writer->write(std::move(frame));
}

void Responder::fail(const wire::RemoteError& error) {
  wire::Buffer frame;
  if (!wire::append_error(frame, error)) return abort();
  send(net::Bytes::own(std::move(frame)));
}

void Responder::abort() {
  if (auto writer = std::exchange(writer_, nullptr)) writer->abort();
}

void Handlers::set(std::string_view type_name, Handler handler) {
  by_type_.insert_or_assign(std::string(type_name), std::move(handler));
}

const Handler* Handlers::find(std::string_view type_name) const {
  const auto found = by_type_.find(type_name);
  return found == by_type_.end() ? nullptr : &found->second;
}

}  // namespace goakt::remote
