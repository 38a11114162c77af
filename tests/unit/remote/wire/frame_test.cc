#include "goakt/remote/wire/frame.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <internal/remoting.pb.h>
#include <string>
#include <vector>

namespace frame_test {

using namespace goakt;
using namespace goakt::wire;
using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

internalpb::RemoteLookupRequest lookup(const std::string& name) {
  internalpb::RemoteLookupRequest request;
  request.set_host("127.0.0.1");
  request.set_port(9000);
  request.set_name(name);
  return request;
}

}  // namespace

TEST_CASE("a plain frame has two lengths, the type name and the body") {
  Buffer out;
  REQUIRE(append_frame(out, lookup("echo")));
  CHECK(out.view().substr(0, 8) == "\0\0\0\x3a\0\0\0\x1e"s);
  const auto frame = parse_frame(out.view(), FrameKind::request);
  REQUIRE(frame);
  CHECK(frame->type_name == "internalpb.RemoteLookupRequest");
  CHECK(!frame->has_metadata);
  CHECK(frame->body == lookup("echo").SerializeAsString());
}

TEST_CASE("a metadata frame has three lengths and a metadata block") {
  Buffer out;
  const Metadata metadata{.headers = {{"traceparent", "00-1"}}, .remaining = 5s};
  REQUIRE(append_frame(out, lookup("echo"), &metadata));
  CHECK(out.view().substr(4, 8) == "\0\0\0\x1e\0\0\0\x1d"s);
  const auto frame = parse_frame(out.view(), FrameKind::request);
  REQUIRE(frame);
  CHECK(frame->has_metadata);
  CHECK(frame->body == lookup("echo").SerializeAsString());
  const auto read = Metadata::parse(frame->metadata);
  REQUIRE(read);
  CHECK(read->headers == metadata.headers);
  CHECK(read->remaining == metadata.remaining);
}

TEST_CASE("inconsistent lengths are rejected, and their sum does not overflow") {
  const auto refused = [](std::string bytes) {
    const auto frame = parse_frame(bytes, FrameKind::request);
    return !frame && frame.error().code() == ErrorCode::invalid_remote_message;
  };
  CHECK(refused(""));
  CHECK(refused("\0\0\0\x08\0\0\0"s));
  CHECK(refused("\0\0\0\x09\0\0\0\0"s));          // shorter than its length
  CHECK(refused("\0\0\0\x08\xff\xff\xff\xff"s));  // a name of 4 GiB
  CHECK(
      refused("\0\0\0\x0c\xff\xff\xff\xf4\xff\xff\xff\xff"s));  // the sum of both overflows 32 bits
  CHECK(parse_frame("\0\0\0\x08\0\0\0\0"s, FrameKind::request));  // valid, but without a type name
}

TEST_CASE("a frame with corrupt metadata is plain for a client and invalid for a server") {
  Buffer out;
  OpenFrame frame(out, "acme.X", "short");
  REQUIRE(frame.close());
  CHECK(!parse_frame(out.view(), FrameKind::request));
  const auto response = parse_frame(out.view(), FrameKind::response);
  REQUIRE(response);
  CHECK(!response->has_metadata);
}

TEST_CASE("a frame over the limit is rejected and removed from the buffer") {
  Buffer out;
  out.append("before");
  google::protobuf::StringValue value;
  value.set_value(std::string(100, 'x'));
  const auto refused = append_frame(out, value, nullptr, 64);
  REQUIRE(!refused);
  CHECK(refused.error().code() == ErrorCode::invalid_message);
  CHECK(out.view() == "before");

  OpenFrame frame(out, "acme.X");
  out.append(std::string(100, 'x'));
  CHECK(!frame.close(64));
  CHECK(out.view() == "before");
}

TEST_CASE("a stream is split into whole frames, however its bytes arrive") {
  Buffer out;
  for (const char* name : {"a", "echo", "a-longer-name"}) REQUIRE(append_frame(out, lookup(name)));
  for (const std::size_t step : {std::size_t{1}, std::size_t{7}, std::size_t{60}, out.size()}) {
    std::string received;
    std::vector<std::string> bodies;
    for (std::size_t at = 0; at < out.size(); at += step) {
      received += out.view().substr(at, step);
      for (;;) {
        const auto frame = next_frame(received);
        REQUIRE(frame);
        if (frame->empty()) break;
        bodies.emplace_back(parse_frame(*frame, FrameKind::request)->body);
        received.erase(0, frame->size());
      }
    }
    CHECK(received.empty());
    REQUIRE(bodies.size() == 3);
    CHECK(bodies[2] == lookup("a-longer-name").SerializeAsString());
  }
}

TEST_CASE("a length beyond the limit, or below the shortest, is an error at once") {
  for (const auto& start : {"\x01\0\0\x01"s, "\0\0\0\x07"s, "\0\0\0\0"s, "GET "s}) {
    const auto refused = next_frame(start);
    REQUIRE(!refused);
    CHECK(refused.error().code() == ErrorCode::invalid_remote_message);
    CHECK(!next_frame(start + "more"));
  }
  CHECK(next_frame("\x01\0\0\0"s)->empty());  // 16 MiB, the limit
  CHECK(next_frame("\0\0\x40\0"s, kSmallestMaxFrameSize)->empty());
  CHECK(!next_frame("\0\0\x40\x01"s, kSmallestMaxFrameSize));
}

}  // namespace frame_test
