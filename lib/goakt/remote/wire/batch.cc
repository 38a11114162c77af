#include "goakt/remote/wire/batch.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/remote/wire/durations.h"
#include "goakt/remote/wire/internal/protobuf_fields.h"
#include "goakt/remote/wire/internal/utf8.h"
#include "goakt/remote/wire/payload.h"

#include <google/protobuf/io/coded_stream.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <utility>

namespace goakt::wire {

namespace {

using google::protobuf::io::CodedOutputStream;
using internal::bytes_tag;
using internal::CharBlock;
using internal::Fields;
using internal::is_ascii;
using internal::is_utf8;
using internal::load_block;
using internal::number_tag;

// Limits the number of messages and headers in a frame. An empty message has two bytes on the wire
// and forty times as many in memory, so without a limit, one frame could allocate half a gigabyte.
// Real messages and headers are longer than kMinAverageSize on average.
constexpr std::size_t kMinAverageSize = 16;
constexpr std::size_t kAlwaysAllowed = 1024;

constexpr std::size_t max_entries(std::size_t bytes) {
  return kAlwaysAllowed + bytes / kMinAverageSize;
}

bool parse_header(Fields fields, std::vector<Header>& headers) {
  Header header;
  const bool is_sound = fields.each([&](std::uint32_t tag) {
    if (tag == bytes_tag(1)) return fields.read_text(header.key);
    if (tag == bytes_tag(2)) return fields.read_text(header.value);
    return fields.skip(tag);
  });
  headers.push_back(header);  // may repeat a key; see find_header()
  return is_sound;
}

[[gnu::always_inline]] inline bool parse_message(Fields fields, RemoteMessage& message,
                                                 std::vector<Header>& headers) {
  const std::size_t max_headers = max_entries(fields.size());
  message.first_header = static_cast<std::uint32_t>(headers.size());
  return fields.each([&](std::uint32_t tag) {
    if (tag == bytes_tag(1)) return fields.read_text(message.sender);
    if (tag == bytes_tag(2)) return fields.read_text(message.receiver);
    if (tag == bytes_tag(3)) return fields.read(message.payload);
    if (tag == bytes_tag(4))
      return fields.read_message([&](Fields header) { return parse_header(header, headers); }) &&
             ++message.header_count <= max_headers;
    return fields.skip(tag);
  });
}

struct Seconds {
  std::int64_t seconds = 0;
  std::int32_t nanos = 0;
};

bool parse_duration(Fields fields, Seconds& duration) {
  return fields.each([&](std::uint32_t tag) {
    std::uint64_t number = 0;
    if (tag != number_tag(1) && tag != number_tag(2)) return fields.skip(tag);
    if (!fields.read(number)) return false;
    if (tag == number_tag(1))
      duration.seconds = static_cast<std::int64_t>(number);
    else
      duration.nanos = static_cast<std::int32_t>(number);
    return true;
  });
}

Status parse_batch(std::string_view body, Batch& into, bool has_timeout) {
  into.clear();
  std::optional<Seconds> timeout;
  Fields fields(body);
  std::size_t count = 0;
  const std::size_t max_count = max_entries(body.size());
  const bool is_sound = fields.each([&](std::uint32_t tag) {
    if (tag == bytes_tag(1))
      return fields.read_message([&](Fields message) {
        return parse_message(message, into.messages.emplace_back(), into.headers);
      }) && ++count + into.headers.size() <= max_count;
    if (tag == bytes_tag(2) && has_timeout) {
      if (!timeout) timeout.emplace();
      return fields.read_message(
          [&](Fields duration) { return parse_duration(duration, *timeout); });
    }
    return fields.skip(tag);
  });
  if (timeout) into.timeout = to_nanoseconds(timeout->seconds, timeout->nanos);
  if (is_sound) return {};
  into.clear();
  return fail(ErrorCode::invalid_remote_message,
              "invalid remote message: the body is not a valid batch of messages");
}

// The size of a field with `length` bytes, including its tag and length.
std::size_t field_size(std::size_t length) {
  return 1 + (length < 0x80 ? 1 : CodedOutputStream::VarintSize64(length)) + length;
}

// The size of a text field. Proto3 omits empty fields.
std::size_t text_size(std::string_view text) {
  return text.empty() ? 0 : field_size(text.size());
}

char* put_length(char* to, int field, std::size_t length) {
  *to++ = static_cast<char>(bytes_tag(field));
  if (length < 0x80) {
    *to++ = static_cast<char>(length);
    return to;
  }
  return reinterpret_cast<char*>(
      CodedOutputStream::WriteVarint64ToArray(length, reinterpret_cast<std::uint8_t*>(to)));
}

// Writes a text field and combines all its bytes into `block` by bitwise or, so that one check at
// the end finds out whether everything is ASCII.
[[gnu::always_inline]] inline char* put_text(char* to, int field, std::string_view text,
                                             CharBlock& block) {
  to = put_length(to, field, text.size());
  if (text.size() < sizeof block) {
    for (const char c : text) {
      block[0] |= static_cast<unsigned char>(c);
      *to++ = c;
    }
    return to;
  }
  const auto put = [&block](char* there, const char* from) {
    const CharBlock some = load_block(from);
    block |= some;
    std::memcpy(there, &some, sizeof some);
  };
  char* const end = to + text.size();
  const char* const last = text.data() + text.size() - sizeof block;
  for (const char* at = text.data(); at < last; at += sizeof block, to += sizeof block) put(to, at);
  put(end - sizeof block, last);
  return end;
}

char* put_number(char* to, int field, std::int64_t number) {
  *to++ = static_cast<char>(number_tag(field));
  return reinterpret_cast<char*>(CodedOutputStream::WriteVarint64ToArray(
      static_cast<std::uint64_t>(number), reinterpret_cast<std::uint8_t*>(to)));
}

std::size_t header_size(const Header& header) {
  return field_size(header.key.size()) + field_size(header.value.size());
}

// Space for the timeout that finish() may append.
constexpr std::size_t kTimeoutSize = 2 + 2 * 11;

std::string_view find_invalid_utf8(std::string_view sender, std::string_view receiver,
                                   std::span<const Header> headers) {
  if (!is_utf8(sender)) return "sender's address";
  if (!is_utf8(receiver)) return "receiver's address";
  for (const Header& header : headers)
    if (!is_utf8(header.key) || !is_utf8(header.value)) return "propagated header";
  return {};
}

tl::unexpected<Error> not_utf8(std::string_view what) {
  return fail(ErrorCode::invalid_argument, "the " + std::string(what) + " is not UTF-8 text");
}

tl::unexpected<Error> too_large(std::size_t size, std::uint32_t limit) {
  return unexpected(Error(ErrorCode::invalid_message,
                          "invalid message: it requires a frame of " + std::to_string(size) +
                              " bytes, larger than the limit of " + std::to_string(limit))
                        .with_hint("send less at once, or reference the data"));
}

}  // namespace

Status parse_tell(std::string_view body, Batch& into) {
  return parse_batch(body, into, false);
}

Status parse_ask(std::string_view body, Batch& into) {
  return parse_batch(body, into, true);
}

Status parse_ask_response(std::string_view body, std::vector<std::string_view>& into) {
  into.clear();
  Fields fields(body);
  const std::size_t max_count = max_entries(body.size());
  const bool is_sound = fields.each([&](std::uint32_t tag) {
    if (tag != bytes_tag(1)) return fields.skip(tag);
    return fields.read(into.emplace_back()) && into.size() <= max_count;
  });
  if (is_sound) return {};
  into.clear();
  return fail(ErrorCode::invalid_remote_message,
              "invalid remote message: the body is not a valid response to an ask");
}

Result<bool> BatchWriter::add(std::string_view sender, std::string_view receiver,
                              const OutgoingPayload& payload, std::span<const Header> headers) {
  std::size_t length = text_size(sender) + text_size(receiver);
  if (payload.size() != 0) length += field_size(payload.size());
  for (const Header& header : headers) length += field_size(header_size(header));
  const std::size_t total = size() + field_size(length) + kTimeoutSize;
  if (total > max_frame_size_) {
    if (count_ != 0) return false;
    return too_large(total, max_frame_size_);
  }

  const std::size_t start = out_->size();
  CharBlock block{};
  char* to = put_length(out_->extend(field_size(length)), 1, length);
  if (!sender.empty()) to = put_text(to, 1, sender, block);
  if (!receiver.empty()) to = put_text(to, 2, receiver, block);
  if (payload.size() != 0) to = payload.write(put_length(to, 3, payload.size()));
  for (const Header& header : headers) {
    to = put_length(to, 4, header_size(header));
    to = put_text(put_text(to, 1, header.key, block), 2, header.value, block);
  }
  if (!is_ascii(block)) {
    if (const auto what = find_invalid_utf8(sender, receiver, headers); !what.empty()) {
      out_->truncate(start);
      return not_utf8(what);
    }
  }
  ++count_;
  return true;
}

Status BatchWriter::finish(std::optional<std::chrono::nanoseconds> timeout) {
  if (timeout) {
    constexpr std::int64_t kSecond = 1'000'000'000;
    const std::int64_t seconds = timeout->count() / kSecond;
    const std::int64_t nanos = timeout->count() % kSecond;
    char duration[22];
    char* to = duration;
    if (seconds != 0) to = put_number(to, 1, seconds);
    if (nanos != 0) to = put_number(to, 2, nanos);
    const auto size = static_cast<std::size_t>(to - duration);
    store_bytes(put_length(out_->extend(field_size(size)), 2, size), duration, size);
  }
  return frame_.close(max_frame_size_);
}

Status append_ask_response(Buffer& out, std::span<const OutgoingPayload> replies,
                           std::uint32_t max_frame_size) {
  OpenFrame frame(out, kAskResponseType);
  const std::size_t start = out.size() - frame.size();
  for (const OutgoingPayload& reply : replies) {
    const std::size_t size = field_size(reply.size());
    if (const std::size_t total = frame.size() + size; total > max_frame_size) {
      out.truncate(start);
      return too_large(total, max_frame_size);
    }
    reply.write(put_length(out.extend(size), 1, reply.size()));
  }
  return frame.close(max_frame_size);
}

Status check_addresses(std::string_view sender, std::string_view receiver) {
  if (const auto what = find_invalid_utf8(sender, receiver, {}); !what.empty())
    return not_utf8(what);
  return {};
}

Status check_ask_size(std::string_view sender, std::string_view receiver, std::size_t metadata_size,
                      std::size_t payload_size, std::uint32_t max_frame_size) {
  const std::size_t message = text_size(sender) + text_size(receiver) + field_size(payload_size);
  const std::size_t total =
      kMetadataHeader + kAskType.size() + metadata_size + field_size(message) + kTimeoutSize;
  if (total > max_frame_size) return too_large(total, max_frame_size);
  return {};
}

Status check_reply_size(std::size_t payload_size) {
  const std::size_t total = kPlainHeader + kAskResponseType.size() + field_size(payload_size);
  if (total > kLargestMaxFrameSize) return too_large(total, kLargestMaxFrameSize);
  return {};
}

}  // namespace goakt::wire
