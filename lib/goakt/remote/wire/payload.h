#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/buffer.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace google::protobuf {
class Message;
class MessageLite;
}  // namespace google::protobuf

// A payload is the message of an actor inside a frame. It has the layout of a plain frame: the name
// of the type and the value in protobuf, CBOR or JSON, which is not marked. Sentinels (sentinel.h)
// have other layouts.
namespace goakt::wire {

// A message that is ready to be serialized for another node. Its serialized size is already known,
// so write() can serialize it directly into the send buffer. This object only refers to the
// message, which must neither change nor be destroyed before write() is called.
class GOAKT_INTERNAL_API OutgoingPayload {
 public:
  // Bytes that already are a payload: a sentinel or a forwarded one. raw_view() does not copy them.
  static OutgoingPayload raw(std::string bytes);

  static OutgoingPayload raw_view(std::string_view bytes) {
    OutgoingPayload payload;
    payload.size_ = bytes.size();
    payload.view_ = bytes;
    return payload;
  }

  // A message of a generated protobuf class. The second form is faster, because the caller provides
  // the type name, which is not copied. Error: invalid_message if it is larger than 2 GiB.
  [[nodiscard]] static Result<OutgoingPayload> of(const google::protobuf::Message& message);
  [[nodiscard]] static Result<OutgoingPayload> of(const google::protobuf::MessageLite& message,
                                                  std::string_view type_name);
  // A value that has been encoded already. The type name is not copied; named_view() does not copy
  // the body either.
  [[nodiscard]] static Result<OutgoingPayload> named(std::string_view type_name, std::string body);
  [[nodiscard]] static Result<OutgoingPayload> named_view(std::string_view type_name,
                                                          std::string_view body);

  std::size_t size() const noexcept { return size_; }

  // Writes size() bytes to `to` and returns a pointer to their end.
  char* write(char* to) const;

  std::string to_string() const;

 private:
  OutgoingPayload() = default;

  Status measure(std::size_t body_size);

  std::size_t size_ = 0;
  bool has_header_ = false;
  std::string_view name_;
  // The body: either message_ or view_.
  const google::protobuf::MessageLite* message_ = nullptr;
  std::string_view view_;
  std::unique_ptr<const std::string> owned_;  // the bytes of view_, if this object owns them
};

// The two parts of a serialized message (a payload): its type name and its encoded value. Both are
// views into the payload.
struct NamedPayload {
  std::string_view type_name;
  std::string_view body;
};

// Returns nullopt if the payload does not have the layout of a frame, like sentinels. Ignores bytes
// after its length.
GOAKT_INTERNAL_API std::optional<NamedPayload> read_named(std::string_view payload) noexcept;

}  // namespace goakt::wire
