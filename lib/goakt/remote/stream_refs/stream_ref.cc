#include "goakt/remote/stream_refs/stream_ref.h"

#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/remote/wire/stream_messages.h"

#include <stream_ref.pb.h>
#include <utility>

namespace goakt {

using StreamReply = goaktd::v1::StreamRef;

std::string StreamRef::to_string() const {
  return name + '@' + join_host_port(host, port) + (type.empty() ? "" : '/' + type);
}

Message StreamRef::to_reply() const {
  StreamReply reply;
  reply.set_name(name);
  reply.set_host(host);
  reply.set_port(port);
  reply.set_type(type);
  return Message::of(std::move(reply));
}

bool is_streamed_reply(const Message& reply) {
  const auto* const ref = reply.as<StreamReply>();
  return ref != nullptr && ref->name().starts_with(wire::kSourceEndpoint);
}

namespace internal {

Status check_stream_ref(const StreamRef& ref, RefKind kind) {
  const bool is_source = kind == RefKind::source;
  if (ref.name.starts_with(is_source ? wire::kSourceEndpoint : wire::kSinkEndpoint) &&
      names::check_actor(ref.name) && names::check_host_port(ref.host, ref.port))
    return {};
  return fail(ErrorCode::invalid_argument, "\"" + ref.to_string() + "\" is not a reference to a " +
                                               (is_source ? "source" : "sink"));
}

Result<StreamRef> parse_stream_ref(std::string_view text, RefKind kind) {
  const std::string_view address = text.substr(0, text.find('/'));
  const std::size_t at = address.find('@');
  const auto node = at == address.npos ? std::nullopt : parse_host_port(address.substr(at + 1));
  if (!node)
    return fail(
        ErrorCode::invalid_argument,
        "\"" + std::string(text) + "\" is not a stream reference of the form NAME@HOST:PORT");
  StreamRef ref{std::string(address.substr(0, at)), node->host, node->port, {}};
  if (address.size() < text.size()) ref.type = text.substr(address.size() + 1);
  GOAKT_CHECK(check_stream_ref(ref, kind));
  return ref;
}

Result<StreamRef> stream_ref_of_reply(const Message& reply, RefKind kind) {
  const auto* const sent = reply.as<StreamReply>();
  if (sent == nullptr)
    return fail(ErrorCode::invalid_response, "invalid response: got " +
                                                 std::string(reply.type_name()) +
                                                 ", expected a reference to a stream");
  StreamRef ref{sent->name(), sent->host(), sent->port(), sent->type()};
  if (const Status valid = check_stream_ref(ref, kind); !valid)
    return fail(ErrorCode::invalid_response, "invalid response: " + valid.error().message());
  return ref;
}

}  // namespace internal

}  // namespace goakt
