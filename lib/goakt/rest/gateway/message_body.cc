#include "goakt/rest/gateway/message_body.h"

#include "goakt/admin/forwarding/peer_actor.h"
#include "goakt/base/address.h"
#include "goakt/base/text.h"
#include "goakt/node/remoting.h"
#include "goakt/remoting/actor_calls.h"
#include "goakt/remoting/client.h"
#include "goakt/schema/message_json.h"

#include <chrono>

namespace goakt::rest {

namespace {

// Moves "@type" from the JSON of the message to `type`. protobuf's Any has the same form.
Status take_embedded_type(MessageBody& body) {
  if (!body.json || body.json->find("\"@type\"") == std::string::npos) return {};
  GOAKT_TRY(Json json, Json::parse(*body.json));
  const Json* const member = json.find("@type");
  const std::string type = member != nullptr && member->is_string() ? member->text() : "";
  if (type.empty()) return {};
  json.erase("@type");
  body.type = type.substr(type.rfind('/') + 1);
  body.json = json.dump();
  return {};
}

Result<Message> without_context(const MessageBody& body, const Kind* kind,
                                const schema::MessageTypes& types) {
  if (body.text) return schema::message_from_text(types, body.type, *body.text, kind);
  if (!body.raw) return schema::message_from_json(types, body.type, body.json.value_or("{}"), kind);
  const auto bytes = base64_decode(*body.raw);
  if (!bytes) return fail(ErrorCode::invalid_message, "raw is not valid base64");
  return schema::message_from_bytes(body.type, *bytes, kind);
}

}  // namespace

MessageBody MessageBody::read(Fields& fields) {
  MessageBody body;
  body.type = fields.text("type").value_or("");
  body.json = fields.raw("message");
  body.raw = fields.text("raw");
  body.text = fields.text("text");
  if (body.json && body.raw) fields.add_error("raw", "cannot be combined with message");
  if (body.text && (body.json || body.raw))
    fields.add_error("text", "cannot be combined with message or raw");
  body.descriptors = fields.text("descriptors");
  if (auto meta = fields.text_map("meta"); meta && !meta->empty()) {
    std::size_t bytes = 0;
    for (const auto& [key, value] : *meta) bytes += key.size() + value.size();
    if (bytes > kMaxMetadata)
      fields.add_error("meta", "must be at most " + std::to_string(kMaxMetadata) + " bytes");
    else
      body.context = make_context(*std::move(meta));
  }
  return body;
}

Result<MessageBody::Types> MessageBody::types(const node::Node& node) const {
  if (!descriptors) return node.types();
  const auto bytes = base64_decode(*descriptors);
  if (!bytes) return fail(ErrorCode::invalid_message, "descriptors is not valid base64");
  return schema::MessageTypes::with(node.types(), *bytes);
}

const Kind* kind_of_actor(const Pid& actor, const node::Node& node) {
  constexpr std::chrono::seconds kKindTimeout{5};
  if (actor.is_local()) return node.kinds().find(actor.kind());
  const auto address = Address::parse(actor.path());
  if (!address) return nullptr;
  const admin::Peer peer{node.remoting()->client(), wire::node_of(*address), kKindTimeout};
  const auto kind = peer.ask(remoting::GetKind{admin::peer_name(*address)});
  return kind ? node.kinds().find(*kind) : nullptr;
}

Result<Message> to_message(MessageBody body, const Pid& to, const node::Node& node) {
  GOAKT_TRY(const MessageBody::Types types, body.types(node));
  return to_message(std::move(body), kind_of_actor(to, node), *types);
}

Result<Message> to_message(MessageBody body, const Kind* kind, const schema::MessageTypes& types) {
  if (body.type.empty()) GOAKT_CHECK(take_embedded_type(body));
  if (body.type.empty()) {
    if (kind == nullptr || kind->accepts.size() != 1) {
      return unexpected(
          Error(ErrorCode::invalid_message, "the message has no type")
              .with_hint("set \"type\"; goaktctl kind list shows the types that a kind handles"));
    }
    body.type = kind->accepts.front()->name;
  }
  GOAKT_TRY(Message message, without_context(body, kind, types));
  if (!body.context) return message;
  return std::move(message).with_context(std::move(body.context));
}

}  // namespace goakt::rest
