#include "goakt/remote/wire/internal/delivery_envelope.h"

#include "goakt/remote/wire/internal/utf8.h"

#include <internal/delivery.pb.h>
#include <utility>

namespace goakt::wire {

namespace {

using internalpb::DeliveryEnvelope;

// -- validation

bool is_identifier(std::string_view text) {
  return text.find_first_not_of(" \t\r\n\v\f") != std::string_view::npos;
}

bool is_complete(const RegisterConsumer& from) {
  return is_identifier(from.nonce);
}

bool is_complete(const RegistrationAck& from) {
  return is_identifier(from.session) && is_identifier(from.nonce) && from.next > 0;
}

bool is_complete(const DeliveryRequest& from) {
  return is_identifier(from.session) && is_identifier(from.nonce) && from.confirmed >= 0 &&
         from.up_to >= from.confirmed;
}

bool is_complete(const DeliveryAck& from) {
  return is_identifier(from.session) && is_identifier(from.nonce) && from.confirmed >= 0;
}

bool is_complete(const SequencedMessage& from) {
  return is_identifier(from.session) && is_identifier(from.id) && from.number > 0 &&
         !from.payload.view.empty();
}

bool is_complete(const DeliveryCommand& command) {
  return std::visit([](const auto& body) { return is_complete(body); }, command.body);
}

// -- to the envelope

void put_command(const RegisterConsumer& from, DeliveryEnvelope& envelope) {
  envelope.mutable_register_consumer()->set_nonce(from.nonce);
}

void put_command(const RegistrationAck& from, DeliveryEnvelope& envelope) {
  auto& to = *envelope.mutable_registration_ack();
  to.set_session_id(from.session);
  to.set_next_seq(from.next);
  to.set_nonce(from.nonce);
}

void put_command(const DeliveryRequest& from, DeliveryEnvelope& envelope) {
  auto& to = *envelope.mutable_request();
  to.set_session_id(from.session);
  to.set_registration_nonce(from.nonce);
  to.set_confirmed_seq(from.confirmed);
  to.set_request_up_to_seq(from.up_to);
  to.set_via_timeout(from.resend);
}

void put_command(const DeliveryAck& from, DeliveryEnvelope& envelope) {
  auto& to = *envelope.mutable_ack();
  to.set_session_id(from.session);
  to.set_registration_nonce(from.nonce);
  to.set_confirmed_seq(from.confirmed);
}

void put_command(const SequencedMessage& from, DeliveryEnvelope& envelope) {
  auto& to = *envelope.mutable_sequenced_message();
  to.set_session_id(from.session);
  to.set_message_id(from.id);
  to.set_seq(from.number);
  to.mutable_payload()->mutable_data()->assign(from.payload.view);
  if (from.is_first && from.is_last) return;
  to.mutable_chunk_info()->set_first(from.is_first);
  to.mutable_chunk_info()->set_last(from.is_last);
}

// -- from the envelope

DeliveryCommand take_command(DeliveryEnvelope& envelope) {
  switch (envelope.command_case()) {
    case DeliveryEnvelope::kRegisterConsumer:
      return {RegisterConsumer{envelope.register_consumer().nonce()}};
    case DeliveryEnvelope::kRegistrationAck: {
      const auto& from = envelope.registration_ack();
      return {RegistrationAck{from.session_id(), from.next_seq(), from.nonce()}};
    }
    case DeliveryEnvelope::kRequest: {
      const auto& from = envelope.request();
      return {DeliveryRequest{from.session_id(), from.registration_nonce(), from.confirmed_seq(),
                              from.request_up_to_seq(), from.via_timeout()}};
    }
    case DeliveryEnvelope::kAck: {
      const auto& from = envelope.ack();
      return {DeliveryAck{from.session_id(), from.registration_nonce(), from.confirmed_seq()}};
    }
    case DeliveryEnvelope::kSequencedMessage: {
      auto& from = *envelope.mutable_sequenced_message();
      return {SequencedMessage{
          .session = std::move(*from.mutable_session_id()),
          .id = std::move(*from.mutable_message_id()),
          .number = from.seq(),
          .payload = SharedBytes::of(std::move(*from.mutable_payload()->mutable_data())),
          .is_first = !from.has_chunk_info() || from.chunk_info().first(),
          .is_last = !from.has_chunk_info() || from.chunk_info().last()}};
    }
    case DeliveryEnvelope::COMMAND_NOT_SET:
      break;
  }
  return {};
}

}  // namespace

bool is_valid_message_id(std::string_view id) {
  return is_identifier(id) && internal::is_utf8(id);
}

std::optional<DeliveryCommand> internal::parse_delivery_command(std::string_view bytes) {
  DeliveryEnvelope envelope;
  if (!envelope.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  DeliveryCommand command = take_command(envelope);
  if (!is_complete(command)) return std::nullopt;
  return command;
}

bool internal::append_delivery_command(const DeliveryCommand& command, std::string& bytes) {
  if (!is_complete(command)) return false;
  DeliveryEnvelope envelope;
  std::visit([&envelope](const auto& body) { put_command(body, envelope); }, command.body);
  return envelope.AppendToString(&bytes);
}

}  // namespace goakt::wire
