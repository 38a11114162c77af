#include "goakt/base/checked_time.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/base/formats/json_string.h"
#include "goakt/base/text.h"
#include "goakt/remote/wire/value.h"

#include <bit>
#include <charconv>
#include <cmath>
#include <iterator>
#include <limits>

namespace goakt::wire {

namespace {

// CBOR's major types.
constexpr unsigned kNatural = 0, kNegative = 1, kBytes = 2, kText = 3, kList = 4, kMap = 5;

template <class T>
void append_decimal(std::string& out, T number) {
  char digits[24];
  out.append(digits, std::to_chars(std::begin(digits), std::end(digits), number).ptr);
}

// Appends the shortest text that parses to the same number, in Go's format: with an exponent below
// 1e-6 and from 1e21 on.
template <class Real>
void append_real(std::string& out, Real number) {
  if (!std::isfinite(number)) {
    out += "null";  // JSON has no infinity and no NaN
    return;
  }
  const Real size = std::abs(number);
  const bool is_plain = size == 0 || (size >= Real(1e-6) && size < Real(1e21));
  char digits[64];
  const auto end =
      std::to_chars(std::begin(digits), std::end(digits), number,
                    is_plain ? std::chars_format::fixed : std::chars_format::scientific)
          .ptr;
  std::string text(digits, end);
  // Converts "1e-07" to Go's "1e-7".
  if (const auto zero = text.find("e-0"); zero != std::string::npos) text.erase(zero + 2, 1);
  out += text;
}

}  // namespace

void ValueWriter::head(unsigned major, std::uint64_t number) {
  const auto first = [&](unsigned info) { out_ += static_cast<char>(major << 5 | info); };
  if (number < 24) return first(static_cast<unsigned>(number));
  if (number <= std::numeric_limits<std::uint8_t>::max()) {
    first(24);
    out_ += static_cast<char>(number);
  } else if (number <= std::numeric_limits<std::uint16_t>::max()) {
    first(25);
    append_big_endian(out_, static_cast<std::uint16_t>(number));
  } else if (number <= std::numeric_limits<std::uint32_t>::max()) {
    first(26);
    append_big_endian(out_, static_cast<std::uint32_t>(number));
  } else {
    first(27);
    append_big_endian(out_, number);
  }
}

void ValueWriter::begin_value() {
  if (after_value_ && !is_cbor()) out_ += ',';
  after_value_ = true;
}

void ValueWriter::begin(char bracket) {
  begin_value();
  out_ += bracket;
  after_value_ = false;
}

void ValueWriter::end(char bracket) {
  if (!is_cbor()) out_ += bracket;
  after_value_ = true;
}

void ValueWriter::null() {
  begin_value();
  if (is_cbor())
    out_ += '\xf6';
  else
    out_ += "null";
}

void ValueWriter::boolean(bool value) {
  begin_value();
  if (is_cbor())
    out_ += value ? '\xf5' : '\xf4';
  else
    out_ += value ? "true" : "false";
}

void ValueWriter::integer(std::int64_t value) {
  begin_value();
  if (!is_cbor()) return append_decimal(out_, value);
  if (value >= 0) return head(kNatural, static_cast<std::uint64_t>(value));
  head(kNegative, ~static_cast<std::uint64_t>(value));
}

void ValueWriter::natural(std::uint64_t value) {
  begin_value();
  if (!is_cbor()) return append_decimal(out_, value);
  head(kNatural, value);
}

void ValueWriter::real(float value) {
  begin_value();
  if (!is_cbor()) return append_real(out_, value);
  out_ += '\xfa';
  append_big_endian(out_, std::bit_cast<std::uint32_t>(value));
}

void ValueWriter::real(double value) {
  begin_value();
  if (!is_cbor()) return append_real(out_, value);
  out_ += '\xfb';
  append_big_endian(out_, std::bit_cast<std::uint64_t>(value));
}

void ValueWriter::text(std::string_view value) {
  begin_value();
  if (!is_cbor()) return append_json_string(out_, value, JsonEscapes::minimal);
  head(kText, value.size());
  out_ += value;
}

void ValueWriter::bytes(std::string_view value) {
  begin_value();
  if (!is_cbor()) {
    out_ += '"';
    out_ += base64_encode(value);
    out_ += '"';
    return;
  }
  head(kBytes, value.size());
  out_ += value;
}

void ValueWriter::time(Time value) {
  if (!is_cbor()) return text(time_text(value));
  if (value == Time{}) return null();
  const SplitTime split(value);
  const std::int64_t seconds = split.whole.time_since_epoch().count();
  if (split.rest.count() == 0) return integer(seconds);
  real(static_cast<double>(seconds) + static_cast<double>(split.rest.count()) / 1e9);
}

void ValueWriter::list(std::size_t count) {
  if (!is_cbor()) return begin('[');
  head(kList, count);
}

void ValueWriter::map(std::size_t count) {
  if (!is_cbor()) return begin('{');
  head(kMap, count);
}

void ValueWriter::key(std::string_view name) {
  text(name);
  if (is_cbor()) return;
  out_ += ':';
  after_value_ = false;
}

}  // namespace goakt::wire
