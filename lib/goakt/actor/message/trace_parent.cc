#include "goakt/actor/message/trace_parent.h"

#include "goakt/actor/message/context.h"

namespace goakt {

namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";
// 00-TRACE-SPAN-FLAGS
constexpr std::string_view kTraceParentForm =
    "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";

// Requires: at most 16 valid digits.
std::uint64_t from_hex_digits(std::string_view digits) {
  std::uint64_t number = 0;
  for (const char digit : digits) number = number << 4 | kHexDigits.find(digit);
  return number;
}

std::string to_hex_digits(std::uint64_t number) {
  std::string digits(16, '0');
  for (auto at = digits.rbegin(); at != digits.rend(); ++at, number >>= 4)
    *at = kHexDigits[number & 15];
  return digits;
}

}  // namespace

std::optional<TraceParent> TraceParent::parse(std::string_view text) {
  constexpr std::size_t kSize = kTraceParentForm.size();
  if (text.size() < kSize || text.starts_with("ff")) return std::nullopt;
  // Later versions may add fields.
  if (text.size() > kSize && (text.starts_with("00") || text[kSize] != '-')) return std::nullopt;
  for (std::size_t i = 0; i < kSize; ++i)
    if (kTraceParentForm[i] == '-' ? text[i] != '-' : kHexDigits.find(text[i]) == text.npos)
      return std::nullopt;
  const TraceParent parent{
      {from_hex_digits(text.substr(3, 16)), from_hex_digits(text.substr(19, 16))},
      from_hex_digits(text.substr(36, 16)),
      (from_hex_digits(text.substr(53, 2)) & 1) != 0};
  if ((parent.trace_id[0] | parent.trace_id[1]) == 0 || parent.span_id == 0) return std::nullopt;
  return parent;
}

std::optional<TraceParent> TraceParent::of(const MessageContext* context) {
  const std::string* const text = context == nullptr ? nullptr : context->find(kHeader);
  return text == nullptr ? std::nullopt : parse(*text);
}

std::string TraceParent::to_string() const {
  return "00-" + trace_id_text() + "-" + to_hex_digits(span_id) + (is_sampled ? "-01" : "-00");
}

std::string TraceParent::trace_id_text() const {
  return to_hex_digits(trace_id[0]) + to_hex_digits(trace_id[1]);
}

}  // namespace goakt
