#pragma once

#include "goakt/base/result.h"
#include "goakt/net/http/server/message.h"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::http::server::internal {

// Parses the bytes of one connection into HTTP requests (RFC 9112). It owns no socket and never
// blocks.
class RequestParser {
 public:
  struct Limits {
    std::size_t head;  // bytes
    std::size_t body;  // bytes
  };

  explicit RequestParser(Limits limits);
  ~RequestParser();

  // Adds received bytes. Those that follow a complete request are kept for the next one.
  void feed(std::string_view bytes);
  // Lowers the limit for the body of the request that is arriving.
  void limit_body(std::size_t size);

  // Returns true if a part of a request has arrived.
  bool has_begun() const;
  // The number of bytes that are stored.
  std::size_t size() const;
  // The request that is arriving, or null if its head is incomplete or it is invalid.
  Request* head();
  // Returns true if a whole request has arrived, or enough of it to know that it is invalid.
  bool is_complete() const;
  // Returns true once for a request whose client waits for status 100 before it sends the body.
  bool should_send_continue();

  // Returns the complete request and starts to parse the next one. Requires is_complete().
  tl::expected<Request, InvalidRequest> take();

 private:
  class Assembler;

  void parse();

  const Limits limits_;
  std::unique_ptr<Assembler> current_;
  std::string unparsed_;  // an incomplete head, or what follows a complete request
};

}  // namespace goakt::http::server::internal
