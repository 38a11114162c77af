#include "goakt/base/formats/percent_encoding.h"

#include "goakt/base/text.h"

namespace goakt {

namespace {

// Encodes all but letters, digits and the characters of `kept`.
std::string percent_encode_except(std::string_view text, std::string_view kept) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_letter_or_digit(c) || kept.find(c) != std::string_view::npos) {
      out.push_back(c);
    } else {
      out.push_back('%');
      out.push_back(kHex[byte >> 4]);
      out.push_back(kHex[byte & 15]);
    }
  }
  return out;
}

bool is_inert_in_shell(std::string_view text) {
  return percent_encode_except(text, "-_./:@+,=%") == text;
}

}  // namespace

std::string percent_encode(std::string_view text) {
  return percent_encode_except(text, "-_.~");
}

std::string name_word(std::string_view noun, std::string_view id) {
  if (is_inert_in_shell(id)) return std::string(noun).append("/").append(id);
  return std::string(noun) + "%/" + percent_encode_except(id, "-_./:@");
}

std::string hint_word(std::string_view noun, std::string_view id) {
  const std::string_view head = id.substr(0, id.find_first_of("%/"));
  const bool stands_alone =
      !id.empty() && is_letter_or_digit(id.front()) && head != noun && is_inert_in_shell(id);
  return stands_alone ? std::string(id) : name_word(noun, id);
}

bool percent_decode(std::string_view text, std::string& out) {
  out.clear();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out.push_back(text[i]);
      continue;
    }
    if (i + 2 >= text.size()) return false;
    const auto byte = hex_decode(text.substr(i + 1, 2));
    if (!byte) return false;
    out += *byte;
    i += 2;
  }
  return true;
}

}  // namespace goakt
