#include "goakt/base/formats/read_file.h"

#include "goakt/base/formats/plain_text.h"

#include <doctest/doctest.h>

#include <array>
#include <string>
#include <string_view>
#include <unistd.h>
#include <vector>

namespace read_file_test {

using Texts = std::vector<std::string>;

TEST_CASE("the items of a list are trimmed, and end at commas and line ends") {
  CHECK(goakt::split_list(" a, b c ,,\r\nd\n") == Texts{"a", "b c", "d"});
  CHECK(goakt::split_list(" , ").empty());
  for (const char* const list : {",", "a,", "a, ", ",a", "a, ,b"})
    CHECK(goakt::has_empty_item(list));
  for (const char* const list : {"", "a", "a, b"}) CHECK(!goakt::has_empty_item(list));
}

TEST_CASE("lines lose their byte order marks and their white space") {
  CHECK(goakt::nonblank_lines("\uFEFF\r\n a,b \r\n\t\n\uFEFFc") == Texts{"a,b", "c"});
}

TEST_CASE("a file that cannot be used is named with the cause") {
  const auto error_of = [](const std::string& path) {
    const auto text = goakt::read_text_file(path);
    return text ? std::string("none") : text.error().message();
  };
  CHECK(error_of("/") == "cannot read /: Is a directory");
  CHECK(error_of("/no/such/file") == "cannot read /no/such/file: No such file or directory");
  CHECK(error_of("/dev/zero") == "cannot read /dev/zero: it is larger than 4 MiB");
  CHECK(error_of("/dev/null") == "none");
}

TEST_CASE("text is UTF-8, with or without a byte order mark") {
  CHECK(goakt::decode_file("\uFEFFa\u00E9", "f").value_or("") == "a\u00E9");
  CHECK(!goakt::decode_file("caf\xE9", "f"));
  CHECK(!goakt::decode_file(std::string_view("a\0b\0", 4), "f"));
}

TEST_CASE("a pipe has the same content for every reader") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  REQUIRE(::write(ends[1], "once", 4) == 4);
  ::close(ends[1]);
  const std::string path = "/dev/fd/" + std::to_string(ends[0]);
  CHECK(goakt::read_file(path).value_or("") == "once");
  CHECK(goakt::read_file(path).value_or("") == "once");
  ::close(ends[0]);
}

TEST_CASE("a path begins at the home directory, at the given directory, or at the root") {
  CHECK(goakt::resolve_path("~/a", "/etc") == goakt::home_directory() + "/a");
  CHECK(goakt::resolve_path("a/b", "/etc") == "/etc/a/b");
  CHECK(goakt::resolve_path("/a", "/etc") == "/a");
  CHECK(goakt::resolve_path("a") == "a");
  CHECK(goakt::resolve_path("", "/etc").empty());
}

}  // namespace read_file_test
