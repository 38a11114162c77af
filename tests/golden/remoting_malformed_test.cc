// Malformed input has the same result as with a Go server: a response, no response while more bytes
// are expected, or a closed connection.

#include "goakt/remote/wire/frame.h"
#include "tests/golden/golden.h"
#include "tests/golden/remoting_messages.h"

#include <doctest/doctest.h>
#include <google/protobuf/message.h>

namespace remoting_malformed_test {

using namespace goakt;
using namespace goakt::wire;
using golden::text;
using nlohmann::json;

namespace {

struct Outcome {
  int replies = 0;
  bool is_closed = false;
};

// Returns true if a server with the handlers of remoting responds. Any failure closes the
// connection without a response.
bool is_answered(std::string_view bytes) {
  const auto frame = parse_frame(bytes, FrameKind::request);
  if (!frame) return false;
  const std::string name(frame->type_name);
  const auto message = golden::new_message(name);
  if (message == nullptr) return false;
  const bool has_handler = name.starts_with("internalpb.") && name.ends_with("Request");
  return has_handler &&
         message->ParseFromArray(frame->body.data(), static_cast<int>(frame->body.size()));
}

Outcome serve(std::string_view sent) {
  Outcome outcome;
  while (!outcome.is_closed) {
    const auto next = next_frame(sent);
    if (next && next->empty()) break;
    if (next && is_answered(*next)) {
      ++outcome.replies;
      sent.remove_prefix(next->size());
    } else {
      outcome.is_closed = true;
    }
  }
  return outcome;
}

}  // namespace

TEST_CASE("malformed input has the recorded outcome") {
  golden::Summary summary("remoting/malformed.jsonl");
  for (const json& vector : golden::load("remoting", "malformed.jsonl")) {
    const std::string name = text(vector, "name");
    if (name.find("_to_") != std::string::npos) {
      summary.add("of-compression-skipped");  // remoting_compression_test.cc
      continue;
    }
    const Outcome outcome = serve(golden::from_hex(text(vector, "sent_hex")));
    const std::string after = text(vector, "connection_after");
    summary.judge(vector, [&] {
      CHECK(outcome.replies == vector.value("replies", 0));
      CHECK(outcome.is_closed == after.starts_with("closed"));
    });
    summary.add(outcome.is_closed ? "closed" : outcome.replies > 0 ? "answered" : "waiting");
  }
  if (summary.of("closed") + summary.of("answered") == 0) MESSAGE("no vectors of malformed input");
}

}  // namespace remoting_malformed_test
