#include "goakt/base/formats/utf8.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace utf8_test {

using namespace goakt;

TEST_CASE("overlong forms, surrogates, cut characters and values above U+10FFFF are invalid") {
  for (const std::string_view text : {"", "a", "\xC2\x80", "\xEF\xBF\xBF", "\xF4\x8F\xBF\xBF"})
    CHECK(is_valid_utf8(text));
  for (const std::string_view text : {"\x80", "\xC0\xAF", "\xE0\x9F\xBF", "\xED\xA0\x80",
                                      "\xE6\x97", "\xF0\x8F\xBF\xBF", "\xF4\x90\x80\x80", "\xFF"})
    CHECK_FALSE(is_valid_utf8(text));
  CHECK(is_valid_utf8(std::string(1, '\0')));
  // The rest of the character follows in memory, but is not part of the text.
  CHECK(first_character(std::string_view("😀").substr(0, 3)).size == 0);
  CHECK((first_character("😀!").code == 0x1F600));
}

TEST_CASE("a repaired text keeps its valid characters, and is cut between them") {
  CHECK(repaired_utf8("ä\xFFö\xE6\x97") == "ä?ö??");
  CHECK(repaired_utf8("日本語", 4) == "日本");
}

TEST_CASE("random bytes are valid exactly if the JSON parser accepts them, and after a repair") {
  constexpr std::string_view kBytes = "a\x80\x8F\x90\x9F\xA0\xBF\xC1\xC2\xE0\xED\xEF\xF0\xF4\xF5";
  Rng rng(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string text(1 + rng.below(4), ' ');
    for (char& c : text) c = kBytes[rng.below(kBytes.size())];
    REQUIRE(is_valid_utf8(text) == Json::parse('"' + text + '"').has_value());
    REQUIRE(is_valid_utf8(repaired_utf8(text)));
    REQUIRE((repaired_utf8(text) == text) == is_valid_utf8(text));
  }
}

}  // namespace utf8_test
