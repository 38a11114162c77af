#include "goakt/actor/message/envelope.h"

#include "goakt/actor/message/context.h"

namespace goakt {

namespace {

const MessageAttributes& attributes_in(const Envelope* envelope) {
  static const MessageAttributes* const none = new MessageAttributes;
  return envelope == nullptr || envelope->context == nullptr ? *none : *envelope->context;
}

void replace_context(Envelope& envelope, ContextRef context) {
  const ContextRef old(std::exchange(envelope.context, context.release()));
}

// Shares the context if it can. `from` may be null.
ContextRef values_with(const MessageContext* from, MessageAttributes attributes) {
  if (!attributes.has_attributes()) {
    if (from == nullptr || from->values.empty()) return {};
    if (!from->has_attributes() && !from->find(kIdempotencyKeyHeader))
      return ContextRef::share(from);
  }
  MessageContext::Values values;
  if (from != nullptr)
    for (const auto& value : from->values)
      if (value.first != kIdempotencyKeyHeader) values.insert(value);
  return make_context(std::move(values), std::move(attributes));
}

}  // namespace

namespace internal {

bool recycle_envelope(Envelope& envelope) noexcept {
  const MessageType& type = *envelope.type;
  if (!type.reset(envelope.value())) return false;
  envelope.next = nullptr;
  envelope.origin = 0;
  envelope.context = nullptr;
  return pool::recycle(type.recycled_index, &envelope);
}

void destroy_recycled(void* envelope) {
  auto* recycled = static_cast<Envelope*>(envelope);
  destroy_value(*recycled);
  pool::free_envelope_memory(recycled);
}

void inherit_context(const MessageContext& context, Envelope& to) {
  if (context.values.empty()) return;
  if (to.context == nullptr && !context.has_attributes())
    to.context = ContextRef::share(&context).release();
  else if (to.context == nullptr || (to.context->values.empty() && to.context->has_attributes()))
    replace_context(to, values_with(&context, attributes_in(&to)));
}

void release_context(const MessageContext* context) noexcept {
  context->release();
}

}  // namespace internal

const std::string& Message::type_name() const {
  if (const auto* unknown = as<UnknownMessage>()) return unknown->type_name;
  return envelope_->type->name;
}

Result<Message> Message::of_type(const MessageType& type) {
  if (type.default_construct == nullptr) return fail(ErrorCode::invalid_message);
  if (Envelope* recycled = internal::take_recycled(type)) return Message(recycled);
  Envelope* envelope = internal::new_envelope();
  type.default_construct(internal::reserve_value(*envelope, type));
  return Message(envelope);
}

Result<Message> Message::parse(std::string_view type_name, std::string_view bytes) {
  const MessageType* type = TypeRegistry::instance().find(type_name);
  if (type == nullptr || type->codec == nullptr)
    return make<UnknownMessage>(std::string(type_name), std::string(bytes));
  GOAKT_TRY(Message message, of_type(*type));
  if (!type->codec->parse(message.mutable_value(), bytes))
    return fail(ErrorCode::invalid_message,
                "invalid message: bytes are not a " + std::string(type_name));
  return message;
}

Message Message::with_context(ContextRef context) && {
  const std::string* const key = context ? context->find(kIdempotencyKeyHeader) : nullptr;
  if (key != nullptr || attributes().has_attributes() || (context && context->has_attributes())) {
    MessageAttributes kept = attributes();
    if (key != nullptr) kept.idempotency_key = *key;
    context = values_with(context.get(), std::move(kept));
  }
  return std::move(*this).with_whole_context(std::move(context));
}

Message Message::with_whole_context(ContextRef context) && {
  if (envelope_ != nullptr) replace_context(*envelope_, std::move(context));
  return std::move(*this);
}

Message Message::with_attributes(MessageAttributes attributes) && {
  if (envelope_ != nullptr)
    replace_context(*envelope_, values_with(envelope_->context, std::move(attributes)));
  return std::move(*this);
}

const MessageAttributes& Message::attributes() const {
  return attributes_in(envelope_);
}

Message Message::with_caller(const Caller& caller) && {
  MessageAttributes changed = attributes();
  changed.caller = caller;
  return std::move(*this).with_attributes(std::move(changed));
}

Message Message::with_idempotency_key(std::string key) && {
  MessageAttributes changed = attributes();
  changed.idempotency_key = std::move(key);
  return std::move(*this).with_attributes(std::move(changed));
}

const std::string& Message::idempotency_key() const {
  static const std::string kNone;
  if (envelope_ == nullptr || envelope_->context == nullptr) return kNone;
  return envelope_->context->idempotency_key;
}

Result<Message> Message::copy() const {
  if (envelope_->type->copy_construct == nullptr)
    return fail(ErrorCode::invalid_message,
                "invalid message: " + std::string(type_name()) + " is not copyable");
  Envelope* envelope = internal::new_envelope();
  envelope_->type->copy_construct(internal::reserve_value(*envelope, *envelope_->type),
                                  envelope_->value());
  envelope->context = ContextRef::share(envelope_->context).release();
  // A copy has another asker, if any, who expects a stored result as it is.
  if (envelope->context != nullptr && envelope->context->reports_replay) {
    MessageAttributes kept = attributes();
    kept.reports_replay = false;
    replace_context(*envelope, values_with(envelope->context, std::move(kept)));
  }
  return Message(envelope);
}

Result<std::string> Message::serialize() const {
  if (const auto* unknown = as<UnknownMessage>()) return unknown->bytes;
  std::string bytes;
  if (envelope_->type->codec == nullptr ||
      !envelope_->type->codec->serialize(envelope_->value(), bytes))
    return fail(ErrorCode::invalid_message,
                "invalid message: " + std::string(type_name()) +
                    " cannot be serialized; use a protobuf message, or register a serializer");
  return bytes;
}

}  // namespace goakt
