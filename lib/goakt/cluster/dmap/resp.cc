#include "goakt/cluster/dmap/resp.h"

#include "goakt/base/formats/big_endian.h"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>

namespace goakt::dmap {

namespace {

// Redis has the same limit.
constexpr std::int64_t kMaxArguments = 1024 * 1024;
// The longest line with a number, including the line break.
constexpr std::size_t kMaxNumber = 32;
// Replies have at most 3 levels.
constexpr int kMaxLevels = 8;
// Room for this many arguments or items is made at once. A peer may announce any number.
constexpr std::int64_t kUsualItems = 8;

// Parses requests and replies in the Redis protocol (RESP) from a buffer of received bytes. The
// parsing functions return false if the input is invalid or incomplete; is_incomplete() tells the
// two cases apart.
class RespReader {
 public:
  explicit RespReader(std::string_view bytes) noexcept : bytes_(bytes) {}

  std::size_t position() const noexcept { return at_; }

  bool is_incomplete() const noexcept { return is_incomplete_; }

  bool character(char& value) noexcept {
    if (at_ == bytes_.size()) return missing();
    value = bytes_[at_++];
    return true;
  }

  // Reads a number and a line break.
  bool number(std::int64_t& value) noexcept {
    const auto rest = bytes_.substr(at_, kMaxNumber);
    const char* const end = rest.data() + rest.size();
    const auto [last, error] = std::from_chars(rest.data(), end, value);
    if (error == std::errc() && end - last >= 2 && last[0] == '\r' && last[1] == '\n') {
      at_ += static_cast<std::size_t>(last + 2 - rest.data());
      return true;
    }
    return rest.size() < kMaxNumber && rest.find('\n') == rest.npos && missing();
  }

  // Reads a text that ends with a line break.
  bool line(std::string_view& text) noexcept {
    const auto end = bytes_.substr(at_, kMaxRequest).find('\n');
    if (end == bytes_.npos) return bytes_.size() - at_ < kMaxRequest && missing();
    text = bytes_.substr(at_, end);
    if (text.ends_with('\r')) text.remove_suffix(1);
    at_ += end + 1;
    return true;
  }

  // Reads that many bytes and a line break.
  bool bulk(std::int64_t size, std::string_view& value) noexcept {
    if (size < 0 || static_cast<std::uint64_t>(size) > kMaxRequest) return false;
    const auto wanted = static_cast<std::size_t>(size);
    if (at_ + wanted > kMaxRequest) return false;
    if (bytes_.size() - at_ < wanted + 2) return missing();
    value = bytes_.substr(at_, wanted);
    at_ += wanted + 2;
    return bytes_[at_ - 2] == '\r' && bytes_[at_ - 1] == '\n';
  }

  // If `reply` is null, the reply is only checked.
  bool reply(Reply* reply, int level = 0);

 private:
  bool missing() noexcept {
    is_incomplete_ = true;
    return false;
  }

  bool text_reply(Reply* reply, Reply::Kind kind);
  bool bulk_reply(Reply* reply);
  bool array_reply(Reply* reply, int level);

  std::string_view bytes_;
  std::size_t at_ = 0;
  bool is_incomplete_ = false;
};

bool RespReader::reply(Reply* reply, int level) {
  char kind = 0;
  if (!character(kind)) return false;
  switch (kind) {
    case '+':
      return text_reply(reply, Reply::Kind::simple);
    case '-':
      return text_reply(reply, Reply::Kind::error);
    case ':': {
      std::int64_t value = 0;
      if (!number(value)) return false;
      if (reply != nullptr) *reply = {.kind = Reply::Kind::integer, .integer = value};
      return true;
    }
    case '$':
      return bulk_reply(reply);
    case '*':
      return level < kMaxLevels && array_reply(reply, level);
    default:
      return false;
  }
}

bool RespReader::text_reply(Reply* reply, Reply::Kind kind) {
  std::string_view text;
  if (!line(text)) return false;
  if (reply != nullptr) *reply = {.kind = kind, .text = std::string(text)};
  return true;
}

bool RespReader::bulk_reply(Reply* reply) {
  std::int64_t size = 0;
  std::string_view text;
  if (!number(size)) return false;
  const bool is_null = size == -1;
  if (!is_null && !bulk(size, text)) return false;
  if (reply != nullptr)
    *reply = {.kind = is_null ? Reply::Kind::null : Reply::Kind::bulk, .text = std::string(text)};
  return true;
}

bool RespReader::array_reply(Reply* reply, int level) {
  std::int64_t size = 0;
  if (!number(size) || size < -1) return false;
  if (reply != nullptr) *reply = {.kind = size < 0 ? Reply::Kind::null : Reply::Kind::array};
  if (reply != nullptr && size > 0)
    reply->items.reserve(static_cast<std::size_t>(std::min(size, kUsualItems)));
  for (; size > 0; --size)
    if (!this->reply(reply == nullptr ? nullptr : &reply->items.emplace_back(), level + 1))
      return false;
  return true;
}

tl::unexpected<Error> protocol_error(std::string_view text) {
  return fail(ErrorCode::invalid_argument, "ERR Protocol error: " + std::string(text));
}

char* store_line_break(char* to) {
  return store_bytes(to, "\r\n", 2);
}

// Stores a character for the type, a number, and a line break. Returns their end.
template <class Number>
char* store_number_line(char* to, char type, Number value) {
  *to = type;
  return store_line_break(std::to_chars(to + 1, to + kMaxNumber - 2, value).ptr);
}

// Needs room for kMaxNumber bytes more than it is given.
char* store_bulk(char* to, std::string_view bytes) {
  to = store_number_line(to, '$', bytes.size());
  return store_line_break(store_bytes(to, bytes.data(), bytes.size()));
}

// Appends up to `most` bytes. `store` gets their place and returns their end.
template <class Store>
void append_stored(std::string& out, std::size_t most, Store store) {
  const std::size_t size = out.size();
  out.resize(size + most);
  out.resize(static_cast<std::size_t>(store(out.data() + size) - out.data()));
}

void append_number(std::string& out, char type, std::int64_t value) {
  char line[kMaxNumber];
  out.append(line, static_cast<std::size_t>(store_number_line(line, type, value) - line));
}

void append_line(std::string& out, char type, std::string_view text) {
  out.push_back(type);
  const auto begin = static_cast<std::ptrdiff_t>(out.size());
  out.append(text);
  std::replace_if(
      out.begin() + begin, out.end(), [](char c) { return c == '\r' || c == '\n'; }, ' ');
  out.append("\r\n");
}

void append_bulks(std::string& out, std::span<const std::string_view> values) {
  std::size_t size = kMaxNumber;
  for (const std::string_view value : values) size += value.size() + kMaxNumber;
  append_stored(out, size, [values](char* to) {
    to = store_number_line(to, '*', values.size());
    for (const std::string_view value : values) to = store_bulk(to, value);
    return to;
  });
}

}  // namespace

Result<std::size_t> parse_request(std::string_view bytes, Arguments& arguments) {
  arguments.clear();
  RespReader reader(bytes);
  const auto failed = [&](std::string_view text) -> Result<std::size_t> {
    if (reader.is_incomplete()) return std::size_t{0};
    return protocol_error(text);
  };

  if (!bytes.starts_with('*')) {
    std::string_view line;
    if (!reader.line(line)) return failed("too big inline request");
    if (line.find_first_of("\"'") != line.npos)
      return protocol_error("quotes are not supported in inline requests");
    while (!line.empty()) {
      const auto word = line.substr(0, line.find(' '));
      if (!word.empty()) arguments.push_back(word);
      line.remove_prefix(std::min(word.size() + 1, line.size()));
    }
    return reader.position();
  }

  char type = 0;
  std::int64_t count = 0;
  reader.character(type);
  if (!reader.number(count)) return failed("invalid multibulk length");
  if (count <= 0 || count > kMaxArguments) return protocol_error("invalid multibulk length");
  arguments.reserve(static_cast<std::size_t>(std::min(count, kUsualItems)));
  for (; count > 0; --count) {
    std::int64_t size = 0;
    std::string_view argument;
    if (!reader.character(type)) return std::size_t{0};
    if (type != '$') return protocol_error(std::string("expected '$', got '") + type + "'");
    if (!reader.number(size) || !reader.bulk(size, argument)) return failed("invalid bulk length");
    arguments.push_back(argument);
  }
  return reader.position();
}

void append_request(std::string& out, const Arguments& arguments) {
  append_bulks(out, arguments);
}

std::string encode_request(std::initializer_list<std::string_view> arguments) {
  std::string out;
  append_bulks(out, {arguments.begin(), arguments.size()});
  return out;
}

bool Reply::is_error(std::string_view prefix) const noexcept {
  return is_error() && text.starts_with(prefix) &&
         (text.size() == prefix.size() || text[prefix.size()] == ' ');
}

Result<std::size_t> parse_reply(std::string_view bytes, Reply& reply) {
  // An incomplete array must not cost memory each time that more of it has been received.
  RespReader reader(bytes);
  const bool is_array = bytes.starts_with('*');
  if (!reader.reply(is_array ? nullptr : &reply)) {
    if (reader.is_incomplete()) return std::size_t{0};
    return fail(ErrorCode::invalid_response);
  }
  if (is_array) RespReader(bytes).reply(&reply);
  return reader.position();
}

void append_simple(std::string& out, std::string_view text) {
  append_line(out, '+', text);
}

void append_error(std::string& out, std::string_view text) {
  append_line(out, '-', text);
}

void append_integer(std::string& out, std::int64_t value) {
  append_number(out, ':', value);
}

void append_bulk(std::string& out, std::string_view bytes) {
  append_stored(out, bytes.size() + kMaxNumber,
                [bytes](char* to) { return store_bulk(to, bytes); });
}

void append_null(std::string& out) {
  out.append("$-1\r\n");
}

void append_array(std::string& out, std::size_t size) {
  append_number(out, '*', static_cast<std::int64_t>(size));
}

void append_reply(std::string& out, const Reply& reply) {
  switch (reply.kind) {
    case Reply::Kind::simple:
      return append_simple(out, reply.text);
    case Reply::Kind::error:
      return append_error(out, reply.text);
    case Reply::Kind::integer:
      return append_integer(out, reply.integer);
    case Reply::Kind::bulk:
      return append_bulk(out, reply.text);
    case Reply::Kind::null:
      return append_null(out);
    case Reply::Kind::array:
      append_array(out, reply.items.size());
      for (const Reply& item : reply.items) append_reply(out, item);
  }
}

}  // namespace goakt::dmap
