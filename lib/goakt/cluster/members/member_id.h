#pragma once

#include <compare>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace goakt::cluster {

// Identifies a member. The id is the HOST:PORT at which the member's distributed map listens (the
// setting cluster.peers-port), and is also the member's name in the gossip protocol. A node keeps
// its id when it restarts. Use the id to compare members, NodeNames to print them, and NodeAddress
// to send them requests. Plain value; the text is not validated.
class MemberId {
 public:
  MemberId() = default;

  explicit MemberId(std::string_view text) : text_(text) {}

  template <std::size_t N>
  MemberId(const char (&literal)[N]) : text_(literal) {}  // NOLINT(google-explicit-constructor)

  // For the wire and for JSON.
  const std::string& text() const { return text_; }

  bool empty() const { return text_.empty(); }

  auto operator<=>(const MemberId&) const = default;

 private:
  std::string text_;
};

}  // namespace goakt::cluster

template <>
struct std::hash<goakt::cluster::MemberId> {
  std::size_t operator()(const goakt::cluster::MemberId& id) const noexcept {
    return std::hash<std::string>()(id.text());
  }
};
