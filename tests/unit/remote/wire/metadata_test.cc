#include "goakt/remote/wire/metadata.h"

#include "goakt/actor/message/context.h"
#include "goakt/remote/wire/durations.h"

#include <doctest/doctest.h>
#include <google/protobuf/duration.pb.h>

#include <string>

namespace metadata_test {

using namespace goakt;
using namespace goakt::wire;
using namespace std::chrono_literals;
using namespace std::string_literals;
using std::chrono::nanoseconds;

namespace {

std::string written(const Metadata& metadata) {
  std::string block(metadata.size().value_or(0), '?');
  CHECK(metadata.write(block.data()) == block.data() + block.size());
  return block;
}

}  // namespace

TEST_CASE("a remaining time of zero is sent as expired, because zero means none") {
  CHECK(written({.headers = {}, .remaining = {}}) == std::string(10, '\0'));
  CHECK(written({.headers = {}, .remaining = 0ns}) == "\0\0"s + std::string(8, '\xff'));
  const auto read = Metadata::parse("\0\0"s + std::string(8, '\xff'));
  REQUIRE(read);
  CHECK(read->remaining == -1ns);
}

TEST_CASE("header keys are case-insensitive, and the last of several applies") {
  const std::string block =
      written({.headers = {{"", ""}, {"X-Trace", "1"}, {"x-trace", "2"}}, .remaining = 1s});
  const auto read = Metadata::parse(block);
  REQUIRE(read);
  CHECK(read->headers.size() == 3);
  const Header* found = find_header(read->headers, "X-TRACE");
  REQUIRE(found != nullptr);
  CHECK(found->value == "2");
  CHECK(find_header(read->headers, "absent") == nullptr);
  const ContextRef context = context_of(read->headers);
  REQUIRE(context);
  CHECK(*context->find("x-trace") == "2");
  CHECK(headers_of(context.get()).size() == 2);
}

TEST_CASE("a header that GoAkt has propagated asserts no caller") {
  const auto alice = goakt::Caller::user("alice");
  const auto caller_in = [](Header header) {
    return attributes_of(std::span(&header, 1))
        .map([](const MessageAttributes& attributes) {
          return std::string(attributes.caller.subject());
        })
        .value_or("malformed");
  };
  CHECK(caller_in({"goaktd-caller", alice.encode()}) == "alice");
  CHECK(caller_in({"Goaktd-Caller", alice.encode()}).empty());
  CHECK(caller_in({"goaktd-caller", "alice"}) == "malformed");
}

TEST_CASE("without headers, there is no context") {
  CHECK(!context_of({}));
  CHECK(headers_of(nullptr).empty());
}

TEST_CASE("a truncated block is corrupt, and bytes after a block are ignored") {
  const std::string block = written({.headers = {{"key", "value"}}, .remaining = 3s});
  for (std::size_t length = 0; length < block.size(); ++length)
    CHECK(!Metadata::parse(std::string_view(block).substr(0, length)));
  CHECK(Metadata::parse(block + "tail"));
}

TEST_CASE("memory is not allocated for an announced number of headers") {
  CHECK(!Metadata::parse("\xff\xff"s + std::string(8, '\0')));
}

TEST_CASE("headers beyond the limits of the format are rejected by the sender") {
  const std::string longest(65535, 'x');
  const std::string longer(65536, 'x');
  CHECK(Metadata{.headers = {{longest, longest}}, .remaining = {}}.size());
  CHECK(!Metadata{.headers = {{longer, ""}}, .remaining = {}}.size());
  CHECK(!Metadata{.headers = {{"", longer}}, .remaining = {}}.size());
  CHECK(!Metadata{.headers = std::vector<Header>(65536), .remaining = {}}.size());
}

TEST_CASE("durations beyond 292 years are clamped") {
  CHECK(to_nanoseconds(5, 300) == 5s + 300ns);
  CHECK(to_nanoseconds(0, -1) == -1ns);
  CHECK(to_nanoseconds(1'000'000'000'000, 0) == nanoseconds::max());
  CHECK(to_nanoseconds(-1'000'000'000'000, 0) == nanoseconds::min());
  CHECK(to_nanoseconds(9'223'372'036, 999'999'999) == nanoseconds::max());
  google::protobuf::Duration duration;
  set_duration(duration, -1500ms);
  CHECK(duration.seconds() == -1);
  CHECK(duration.nanos() == -500'000'000);
  CHECK(to_nanoseconds(duration) == -1500ms);
}

}  // namespace metadata_test
