#include "goakt/cluster/dmap/resp.h"

#include <doctest/doctest.h>

#include <string>

namespace resp_test {

using namespace goakt;
using namespace goakt::dmap;

namespace {

// Returns what the parser says about a request.
std::string outcome_of(std::string_view bytes) {
  Arguments arguments;
  const auto size = parse_request(bytes, arguments);
  if (!size) return size.error().message();
  if (*size == 0) return "incomplete";
  std::string text = std::to_string(*size) + ":";
  for (const auto argument : arguments) text.append(" ").append(argument);
  return text;
}

bool is_invalid_reply(std::string_view bytes) {
  Reply reply;
  const auto size = parse_reply(bytes, reply);
  return !size && size.error().is(ErrorCode::invalid_response);
}

}  // namespace

TEST_CASE("a request is an array of strings or a line of words") {
  CHECK(outcome_of("*1\r\n$4\r\nping\r\n") == "14: ping");
  CHECK(outcome_of("*3\r\n$1\r\na\r\n$0\r\n\r\n$2\r\n\r\n\r\n*1") == "25: a  \r\n");
  CHECK(outcome_of("PING\r\nmore") == "6: PING");
  CHECK(outcome_of("  get  key \n") == "12: get key");
  CHECK(outcome_of("\r\n") == "2:");
  CHECK(outcome_of("") == "incomplete");
}

TEST_CASE("an incomplete request is not an error, wherever it is cut") {
  const auto request = encode_request({"dm.put", "map", "", "a\r\nb", std::string(300, 'v')});
  Arguments arguments;
  for (std::size_t size = 0; size < request.size(); ++size)
    CHECK(parse_request(std::string_view(request).substr(0, size), arguments) == std::size_t{0});
  const auto pipelined = request + "*";
  CHECK(parse_request(pipelined, arguments) == request.size());
  std::string again;
  append_request(again, arguments);
  CHECK(again == request);
}

TEST_CASE("invalid requests are rejected with the text for the peer") {
  const std::string multi = "ERR Protocol error: invalid multibulk length";
  for (const auto* const bytes : {"*0\r\n", "*-1\r\n", "*x\r\n", "*\r\n", "*1\n", "*1 \r\n",
                                  "*1048577\r\n", "*99999999999999999999\r\n"})
    CHECK(outcome_of(bytes) == multi);
  const std::string bulk = "ERR Protocol error: invalid bulk length";
  for (const auto* const bytes : {"$-1\r\n", "$x\r\n", "$\r\n", "$67108865\r\n",
                                  "$9223372036854775807\r\n", "$99999999999999999999\r\n",
                                  "$1\r\nabc", "$1\r\na\n\n", "$00000000000000000000000000000001"})
    CHECK(outcome_of(std::string("*1\r\n") + bytes) == bulk);
  CHECK(outcome_of("*1\r\n:1\r\n") == "ERR Protocol error: expected '$', got ':'");
  CHECK(outcome_of("get \"a b\"\r\n") ==
        "ERR Protocol error: quotes are not supported in inline requests");
}

TEST_CASE("a request that announces too much is rejected before it arrives") {
  const auto half = std::to_string(kMaxRequest / 2 + 1);
  const auto begin = "*2\r\n$" + half + "\r\n";
  CHECK(outcome_of(begin) == "incomplete");
  CHECK(outcome_of(begin + std::string(kMaxRequest / 2 + 1, 'a') + "\r\n$" + half + "\r\n") ==
        "ERR Protocol error: invalid bulk length");
  CHECK(outcome_of(std::string(kMaxRequest, 'a')) == "ERR Protocol error: too big inline request");
}

TEST_CASE("a reply is parsed, wherever it is cut") {
  const Reply reply{
      .kind = Reply::Kind::array,
      .items = {{.kind = Reply::Kind::simple, .text = "OK"},
                {.kind = Reply::Kind::error, .text = "KEYFOUND key found"},
                {.kind = Reply::Kind::integer, .integer = -12},
                {.kind = Reply::Kind::bulk, .text = std::string("a\r\n\0", 4)},
                {},
                {.kind = Reply::Kind::array, .items = {{.kind = Reply::Kind::array}}}}};
  std::string bytes;
  append_reply(bytes, reply);
  Reply parsed;
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(parse_reply(std::string_view(bytes).substr(0, size), parsed) == std::size_t{0});
  CHECK(parse_reply(bytes + "+", parsed) == bytes.size());
  CHECK(parsed == reply);
}

TEST_CASE("invalid replies are rejected") {
  for (const auto* const bytes : {"x", "%1\r\n", ":x\r\n", ":1\n", ":\r\n", "$-2\r\n",
                                  "$1\r\nab\r\n", "$67108865\r\n", "*-2\r\n", "*x\r\n", "*1\r\nx",
                                  "*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n"})
    CHECK(is_invalid_reply(bytes));
}

TEST_CASE("a reply that announces many items needs no memory for them") {
  Reply reply;
  CHECK(parse_reply("*9223372036854775807\r\n:1\r\n", reply) == std::size_t{0});
  CHECK(reply.items.empty());
}

TEST_CASE("line breaks in errors become spaces") {
  std::string out = "\n";
  append_error(out, "ERR a\r\nb");
  append_simple(out, "c\n");
  append_integer(out, INT64_MIN);
  append_null(out);
  CHECK(out == "\n-ERR a  b\r\n+c \r\n:-9223372036854775808\r\n$-1\r\n");
}

TEST_CASE("errors are recognised by their first word") {
  const Reply reply{.kind = Reply::Kind::error, .text = "KEYFOUND key found"};
  CHECK(reply.is_error("KEYFOUND"));
  CHECK(!reply.is_error("KEY"));
  CHECK(!Reply{.kind = Reply::Kind::simple, .text = "KEYFOUND"}.is_error("KEYFOUND"));
  CHECK(Reply{.kind = Reply::Kind::error, .text = "STALE"}.is_error("STALE"));
}

}  // namespace resp_test
