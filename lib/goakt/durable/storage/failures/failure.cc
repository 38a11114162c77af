#include "goakt/durable/storage/failures/failure.h"

#include "goakt/base/formats/msgpack.h"
#include "goakt/base/hash.h"
#include "goakt/durable/storage/failed_attempt.h"

#include <iterator>

namespace goakt::storage {

namespace {

// The stored form has the members in the order of these lists, behind the kind.
constexpr int Failure::*kNumbersOfFailure[] = {&Failure::attempt, &Failure::http_status};
constexpr std::string Failure::*kTextsOfFailure[] = {
    &Failure::name,       &Failure::message_type, &Failure::error,        &Failure::error_type,
    &Failure::place,      &Failure::stack,        &Failure::http_request, &Failure::http_body,
    &Failure::request_id, &Failure::trace_id,     &Failure::node};

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

}  // namespace

void Failure::sanitize() {
  error = stored_error(error);
  for (const auto text : kTextsOfFailure)
    this->*text = short_utf8(this->*text, text == &Failure::stack ? kMaxStack : kMaxText);
}

std::int64_t Failure::digest() const {
  // The file and the offset identify a place, whether or not a node has the symbols to name it.
  const std::string address = place.substr(0, place.find(' ', place.find("+0x")));
  std::string identity(name_of(kind));
  for (const std::string& part : {name, message_type, error_type, without_digits(error), address,
                                  without_digits(http_request), std::to_string(http_status)})
    identity.append("\n").append(part);
  return static_cast<std::int64_t>(stable_hash(identity));
}

std::string_view name_of(Failure::Kind kind) {
  switch (kind) {
    case Failure::Kind::handler:
      return "handler";
    case Failure::Kind::activity:
      return "activity";
    case Failure::Kind::message:
      return "message";
    case Failure::Kind::reminder:
      return "reminder";
    case Failure::Kind::dead_letter:
      return "dead-letter";
  }
  return "unknown";  // A later release has stored it.
}

std::string encode(const Failure& failure) {
  std::string bytes;
  msgpack::Writer writer(bytes);
  writer.array(1 + std::size(kNumbersOfFailure) + std::size(kTextsOfFailure));
  writer.number(static_cast<std::uint64_t>(failure.kind));
  for (const auto number : kNumbersOfFailure) writer.signed_number(failure.*number);
  for (const auto text : kTextsOfFailure) writer.raw(failure.*text);
  return bytes;
}

Failure decode_failure(std::string_view bytes) {
  msgpack::Reader reader(bytes);
  const auto next = [&reader] { return reader.next().value_or(msgpack::Token()); };
  Failure failure;
  if (next().type != msgpack::Type::array) return failure;
  failure.kind = static_cast<Failure::Kind>(next().number);
  for (const auto number : kNumbersOfFailure) failure.*number = static_cast<int>(next().number);
  for (const auto text : kTextsOfFailure) failure.*text = next().bytes;
  failure.sanitize();
  return failure;
}

}  // namespace goakt::storage
