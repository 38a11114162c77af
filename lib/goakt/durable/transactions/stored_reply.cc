#include "goakt/durable/transactions/stored_reply.h"

#include "goakt/actor/message/context.h"
#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/actor/messages.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/msgpack.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/hash.h"
#include "goakt/base/problem/problem.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <utility>
#include <vector>

// The stored form is a MessagePack array: the digest, the type and the bytes of a reply, and an
// array with the code, type, message and hint of an error and of each of its causes, and then a 1
// if it is the error of a handler, or else a 0. The reply Ack has an empty type. A pending reply
// has a fifth element: its deadline, in nanoseconds since 1970.
// Connection::erase_replies leaves no bytes at all.

namespace goakt::internal {

namespace {

// Errors are copied and destroyed recursively.
constexpr std::uint64_t kMaxStoredErrors = 32;
// PostgreSQL limits the entries of an index to 2,704 bytes, including the id of the grain.
constexpr std::size_t kMaxCallerId = 1024;
constexpr std::uint32_t kFinalFields = 4;
constexpr std::string_view kReplayType = "goakt::Replay";

std::string encode_fields(std::uint64_t digest, std::string_view type, std::string_view bytes,
                          const Error* error, std::optional<WallTime> deadline = {}) {
  const bool is_of_handler = error != nullptr && is_handler_error(*error);
  std::vector<const Error*> chain;
  for (; error != nullptr && chain.size() < kMaxStoredErrors; error = error->cause())
    chain.push_back(error);
  std::string stored;
  msgpack::Writer writer(stored);
  writer.array(deadline ? kFinalFields + 1 : kFinalFields);
  writer.number(digest);
  writer.raw(type);
  writer.raw(bytes);
  writer.array(static_cast<std::uint32_t>(chain.empty() ? 0 : 4 * chain.size() + 1));
  for (const Error* link : chain) {
    std::string text = link->message();  // ends with a line break and the message of its cause
    if (link != chain.back()) text.resize(text.size() - link->cause()->message().size() - 1);
    writer.raw(error_name(link->code()));
    writer.raw(link->type_name());
    writer.raw(text);
    writer.raw(link->hint());
  }
  if (!chain.empty()) writer.number(std::uint64_t{is_of_handler ? 1U : 0U});
  if (deadline) writer.number(static_cast<std::uint64_t>(deadline->time_since_epoch().count()));
  return stored;
}

Result<std::string> encode_result(std::uint64_t digest, const Result<Message>& result) {
  if (!result) return encode_fields(digest, {}, {}, &result.error());
  if (result->is<Ack>()) return encode_fields(digest, {}, {}, nullptr);
  GOAKT_TRY(const std::string bytes, result->serialize());
  return encode_fields(digest, result->type_name(), bytes, nullptr);
}

Error lost_result(std::string_view reason) {
  return Error(ErrorCode::invalid_response,
               "the message was handled before, but its result " + std::string(reason));
}

Result<msgpack::Token> next_field(msgpack::Reader& reader, msgpack::Type type) {
  const auto token = reader.next();
  if (token && token->type == type) return *token;
  return unexpected(lost_result("is corrupt"));
}

Result<std::string> next_text(msgpack::Reader& reader) {
  GOAKT_TRY(const msgpack::Token token, next_field(reader, msgpack::Type::bytes));
  return std::string(token.bytes);
}

// A code of a later release becomes a user error.
Error next_error(msgpack::Reader& reader) {
  std::string fields[4];
  for (std::string& field : fields) {
    auto text = next_text(reader);
    if (!text) return std::move(text).error();
    field = std::move(*text);
  }
  auto& [name, type, text, hint] = fields;
  for (std::size_t i = 0; i < kErrorCodes; ++i)
    if (const auto code = static_cast<ErrorCode>(i);
        code != ErrorCode::user && error_name(code) == name)
      return Error(code, std::move(text)).with_hint(std::move(hint));
  return Error::user(std::move(type), std::move(text)).with_hint(std::move(hint));
}

Result<std::uint64_t> read_digest(msgpack::Reader& reader) {
  GOAKT_CHECK(next_field(reader, msgpack::Type::array));
  GOAKT_TRY(const msgpack::Token digest, next_field(reader, msgpack::Type::positive));
  return digest.number;
}

Result<std::uint64_t> check_digest(msgpack::Reader& reader, RequestDigest expected) {
  GOAKT_TRY(const std::uint64_t digest, read_digest(reader));
  if (digest != expected.canonical && digest != expected.literal)
    return fail(ErrorCode::idempotency_mismatch);
  return digest;
}

// Reads what follows the digest.
Result<Message> read_result(msgpack::Reader& reader) {
  GOAKT_TRY(const std::string type, next_text(reader));
  GOAKT_TRY(const std::string bytes, next_text(reader));
  GOAKT_TRY(const msgpack::Token errors, next_field(reader, msgpack::Type::array));
  if (errors.number == 0) {
    if (type.empty()) return Message::make<Ack>();
    Result<Message> reply = Message::parse(type, bytes);
    if (reply) return reply;
    return unexpected(lost_result("is corrupt"));
  }
  Error error = next_error(reader);
  for (std::uint64_t i = 1; i < std::min(errors.number / 4, kMaxStoredErrors); ++i)
    error = std::move(error).and_also(next_error(reader));
  // Releases before 4.0 have stored the mark only in the hint.
  bool is_of_handler = error.hint().ends_with(kHandlerHint);
  if (errors.number % 4 != 0) {
    GOAKT_TRY(const msgpack::Token mark, next_field(reader, msgpack::Type::positive));
    is_of_handler = mark.number != 0;
  }
  if (is_of_handler) error = ErrorTags::add(std::move(error), ErrorTag::of_handler);
  return unexpected(std::move(error));
}

// A database refuses other texts, which would fail the transactions of other grains as well.
Status check_caller_id(std::string_view id) {
  if (id.size() <= kMaxCallerId && id.find('\0') == std::string_view::npos && is_valid_utf8(id))
    return {};
  return fail(
      ErrorCode::invalid_argument,
      "the caller of a message with a key must have a name of at most 1,000 bytes of UTF-8");
}

}  // namespace

Result<RequestDigest> digest_of_keyed(const Message& request) {
  GOAKT_CHECK(check_idempotency_key(request.idempotency_key()));
  GOAKT_CHECK(check_caller_id(id_view(request.attributes().caller)));
  auto known = deterministic_bytes(*request.get());
  const Result<std::string> bytes = known ? *std::move(known) : request.serialize();
  if (!bytes)
    return fail(ErrorCode::invalid_message,
                "invalid message: only protobuf messages have idempotency keys");
  const auto hash = [&](const std::string& encoded) {
    return stable_hash(std::string(request.type_name()).append(" ").append(encoded));
  };
  const std::uint64_t literal = hash(*bytes);
  // The URL of an Any has a slash, so most messages need not be searched for one.
  const auto canonical =
      bytes->find('/') != std::string::npos ? canonical_bytes(*request.get()) : std::nullopt;
  return RequestDigest{canonical ? hash(*canonical) : literal, literal};
}

std::string stored_key_of(const Message& request) {
  const MessageAttributes& attributes = request.attributes();
  if (!attributes.caller) return attributes.idempotency_key;
  return attributes.caller.id().append("\t").append(attributes.idempotency_key);
}

bool is_storable_key(std::string_view text) {
  const std::size_t tab = text.rfind('\t');
  if (tab == std::string_view::npos) return check_idempotency_key(text).has_value();
  return check_caller_id(text.substr(0, tab)) && check_idempotency_key(text.substr(tab + 1));
}

// Whoever gets a status of 429, or of 500 and above, is advised to try again. An ask cycle ends
// when the other grain no longer waits.
bool uses_up_key(const Error& rejection) {
  const int status = http_status(problem_of(rejection.code()));
  return status < 500 && status != 429 && rejection.code() != ErrorCode::unhandled &&
         rejection.code() != ErrorCode::ask_cycle;
}

std::string encode_reply(std::uint64_t digest, const Result<Message>& result,
                         std::size_t max_size) {
  const auto encode_lost = [digest](std::string_view reason) {
    const Error lost = lost_result(reason);
    return encode_fields(digest, {}, {}, &lost);
  };
  if (result && result->type_name() == kStreamRefType) return encode_lost("was a stream");
  Result<std::string> stored = encode_result(digest, result);
  if (!stored) return encode_lost("is no protobuf message");
  return stored->size() <= max_size ? *std::move(stored)
                                    : encode_lost("was too large to be stored");
}

Result<Message> decode_reply(RequestDigest digest, std::string_view stored) {
  if (stored.empty()) return unexpected(lost_result("was erased"));
  msgpack::Reader reader(stored);
  GOAKT_CHECK(check_digest(reader, digest));
  return read_result(reader);
}

std::string encode_pending(std::uint64_t digest, WallTime deadline) {
  const Error overdue = mark_handler_error(
      Error(ErrorCode::no_reply, "the deferred reply was not completed within max_deferral"));
  return encode_fields(digest, {}, {}, &overdue, deadline);
}

std::optional<WallTime> deadline_of_pending(std::string_view stored) {
  msgpack::Reader reader(stored);
  if (const auto fields = reader.next(); !fields || fields->number <= kFinalFields) return {};
  for (std::uint32_t i = 0; i < kFinalFields; ++i)
    if (!reader.skip()) return {};
  const auto deadline = next_field(reader, msgpack::Type::positive);
  if (!deadline) return {};
  return WallTime(Duration(static_cast<Duration::rep>(deadline->number)));
}

Result<std::uint64_t> matching_digest(RequestDigest digest, std::string_view stored) {
  msgpack::Reader reader(stored);
  return check_digest(reader, digest);
}

Result<Message> wrap_replay(RequestDigest digest, std::string_view stored) {
  if (stored.empty()) return unexpected(lost_result("was erased"));
  msgpack::Reader reader(stored);
  GOAKT_CHECK(check_digest(reader, digest));
  return Message::make<UnknownMessage>(std::string(kReplayType), std::string(stored));
}

bool is_replay(const Result<Message>& result) {
  return result && result->is<UnknownMessage>() && result->type_name() == kReplayType;
}

Result<Message> unwrap_replay(Result<Message> result) {
  if (!is_replay(result)) return result;
  msgpack::Reader reader(result->as<UnknownMessage>()->bytes);
  GOAKT_CHECK(read_digest(reader));
  return read_result(reader);
}

}  // namespace goakt::internal
