#include "goakt/net/http/server/internal/request_parser.h"

#include <doctest/doctest.h>

namespace request_parser_test {

using namespace goakt::http::server::internal;

namespace {

constexpr RequestParser::Limits kLimits{.head = 1000, .body = 100};

// The status of the first request, or 0 if it is valid, or -1 if it is incomplete.
int status_of(std::string_view text) {
  RequestParser parser(kLimits);
  parser.feed(text);
  if (!parser.is_complete()) return -1;
  const auto request = parser.take();
  return request ? 0 : request.error().status;
}

std::string with_headers(const std::string& headers) {
  return "POST / HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
}

}  // namespace

TEST_CASE("requests are the same in whatever pieces they arrive") {
  const std::string text =
      "POST /a?b=1 HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc"
      "\r\nPOST /c HTTP/1.1\r\nHOST: y\r\nTransfer-Encoding: "
      "chunked\r\n\r\n2\r\nde\r\n1\r\nf\r\n0\r\n\r\n"
      "GET /d HTTP/1.0\r\n\r\n";
  for (std::size_t size = 1; size <= text.size(); ++size) {
    INFO(size);
    RequestParser parser(kLimits);
    std::string seen;
    for (std::size_t at = 0; at < text.size(); at += size) {
      parser.feed(std::string_view(text).substr(at, size));
      while (parser.is_complete()) {
        const auto request = parser.take();
        REQUIRE(request);
        seen += request->method + " " + request->target + " " +
                std::string(request->header("host")) + " " + request->body +
                (request->keep_alive ? "\n" : " close\n");
      }
    }
    CHECK(seen == "POST /a?b=1 x abc\nPOST /c y def\nGET /d   close\n");
    CHECK(!parser.has_begun());
  }
}

TEST_CASE("a request whose end is ambiguous is invalid") {
  CHECK(status_of(with_headers("")) == 0);
  CHECK(status_of(with_headers("Content-Length: 1\r\n") + "a") == 0);
  CHECK(status_of(with_headers("Content-Length: 1\r\nContent-Length: 2\r\n")) == 400);
  CHECK(status_of(with_headers("Content-Length: 1, 2\r\n")) == 400);
  CHECK(status_of(with_headers("Content-Length: -1\r\n")) == 400);
  CHECK(status_of(with_headers("Content-Length: 1\r\nTransfer-Encoding: chunked\r\n")) == 400);
  CHECK(status_of(with_headers("Content-Length : 1\r\n")) == 400);
  CHECK(status_of(with_headers("Transfer-Encoding: chunked\r\n") + "x\r\n") == 400);
  CHECK(status_of(with_headers("Transfer-Encoding: gzip\r\n")) == 400);
}

TEST_CASE("the limits hold for requests that arrive slowly, too") {
  CHECK(status_of("GET /" + std::string(1000, 'a')) == 414);
  CHECK(status_of(with_headers("X: " + std::string(1000, 'a') + "\r\n")) == 431);
  CHECK(status_of(with_headers("Content-Length: 101\r\n")) == 413);
  CHECK(status_of(with_headers("Transfer-Encoding: chunked\r\n") + "ff\r\n") == 413);
  const std::string chunked = with_headers("Transfer-Encoding: chunked\r\n");
  CHECK(status_of(chunked + "1;" + std::string(1000, 'a')) == 431);
  CHECK(status_of(chunked + "0\r\nX: " + std::string(1000, 'a')) == 431);
  RequestParser parser(kLimits);
  parser.feed("GET / HTTP/1.1\r\n");
  for (int i = 0; i < 100 && !parser.is_complete(); ++i) parser.feed("Name: value of a header\r\n");
  REQUIRE(parser.is_complete());
  CHECK(parser.take().error().status == 431);
}

TEST_CASE("headers are found by their whole name, and trailers are not headers") {
  RequestParser parser(kLimits);
  parser.feed(with_headers("A-B: 1\r\nA:\r\nB: a: 2\r\nb: 3\r\nTransfer-Encoding: chunked\r\n") +
              "0\r\nC: 4\r\n\r\n");
  REQUIRE(parser.is_complete());
  const auto request = parser.take();
  REQUIRE(request);
  CHECK(request->count("a") == 1);
  CHECK(request->header("a").empty());
  CHECK(request->count("b") == 2);
  CHECK(std::string(request->header("b")) == "a: 2");
  CHECK(request->count("c") == 0);
}

TEST_CASE("a whole URL is split into the path and the host") {
  RequestParser parser(kLimits);
  parser.feed(
      "GET http://a:1/b?c HTTP/1.1\r\nHost: x\r\n\r\nGET http://a HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto request = parser.take();
  REQUIRE(request);
  CHECK(request->target == "/b?c");
  CHECK(request->header("host") == "a:1");
  CHECK(parser.take()->target == "/");
}

}  // namespace request_parser_test
