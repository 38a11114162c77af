#include "goakt/message/envelope.h"

#include "goakt/message/context.h"

namespace goakt {

namespace {

std::string_view key_of(const Envelope& envelope) {
  return envelope.context == nullptr ? std::string_view() : envelope.context->idempotency_key;
}

void replace_context(Envelope& envelope, ContextRef context) {
  const ContextRef old(std::exchange(envelope.context, context.release()));
}

// Shares the context if it can. `from` may be null.
ContextRef values_with_key(const MessageContext* from, std::string_view key) {
  if (key.empty() && (from == nullptr || from->values.empty())) return {};
  if (from != nullptr && from->idempotency_key == key && !from->find(kIdempotencyKeyHeader))
    return ContextRef::share(from);
  auto* const context = new MessageContext;
  ContextRef owner(context);
  context->idempotency_key = key;
  if (from != nullptr)
    for (const auto& value : from->values)
      if (value.first != kIdempotencyKeyHeader) context->values.insert(value);
  return owner;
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
  if (to.context == nullptr && context.idempotency_key.empty())
    to.context = ContextRef::share(&context).release();
  else if (to.context == nullptr || (to.context->values.empty() && !key_of(to).empty()))
    replace_context(to, values_with_key(&context, key_of(to)));
}

void release_context(const MessageContext* context) noexcept {
  context->release();
}

}  // namespace internal

std::string_view Message::type_name() const {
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
  if (envelope_ == nullptr) return {};
  const std::string* const header = context ? context->find(kIdempotencyKeyHeader) : nullptr;
  const std::string_view key = header != nullptr ? std::string_view(*header) : key_of(*envelope_);
  if (header != nullptr || !key.empty() || (context && !context->idempotency_key.empty()))
    context = values_with_key(context.get(), key);
  replace_context(*envelope_, std::move(context));
  return std::move(*this);
}

Message Message::with_idempotency_key(std::string key) && {
  if (envelope_ != nullptr) replace_context(*envelope_, values_with_key(envelope_->context, key));
  return std::move(*this);
}

std::string_view Message::idempotency_key() const {
  return envelope_ == nullptr ? std::string_view() : key_of(*envelope_);
}

Result<Message> Message::copy() const {
  if (envelope_->type->copy_construct == nullptr)
    return fail(ErrorCode::invalid_message,
                "invalid message: " + std::string(type_name()) + " is not copyable");
  Envelope* envelope = internal::new_envelope();
  envelope_->type->copy_construct(internal::reserve_value(*envelope, *envelope_->type),
                                  envelope_->value());
  envelope->context = ContextRef::share(envelope_->context).release();
  return Message(envelope);
}

Result<std::string> Message::serialize() const {
  if (const auto* unknown = as<UnknownMessage>()) return unknown->bytes;
  std::string bytes;
  if (envelope_->type->codec == nullptr ||
      !envelope_->type->codec->serialize(envelope_->value(), bytes))
    return fail(ErrorCode::invalid_message,
                "invalid message: " + std::string(type_name()) + " has no wire form");
  return bytes;
}

}  // namespace goakt
