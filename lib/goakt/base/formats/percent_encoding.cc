#include "goakt/base/formats/percent_encoding.h"

#include "goakt/base/text.h"

#include <boost/url/encode.hpp>
#include <boost/url/grammar/lut_chars.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include <algorithm>

namespace goakt {

namespace {

constexpr boost::urls::grammar::lut_chars kKeptInNames =
    boost::urls::unreserved_chars + "/:@" - "~";
constexpr boost::urls::grammar::lut_chars kInertInShell = kKeptInNames + "+,=%";

bool is_inert_in_shell(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return kInertInShell(c); });
}

}  // namespace

std::string percent_encode(std::string_view text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

std::string name_word(std::string_view noun, std::string_view id) {
  if (is_inert_in_shell(id)) return std::string(noun).append("/").append(id);
  return std::string(noun) + "%/" + boost::urls::encode(id, kKeptInNames);
}

std::string hint_word(std::string_view noun, std::string_view id) {
  const std::string_view head = id.substr(0, id.find_first_of("%/"));
  const bool stands_alone =
      !id.empty() && is_letter_or_digit(id.front()) && head != noun && is_inert_in_shell(id);
  return stands_alone ? std::string(id) : name_word(noun, id);
}

bool percent_decode(std::string_view text, std::string& out) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return false;
  out = encoded->decode();
  return true;
}

}  // namespace goakt
