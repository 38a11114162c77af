#pragma once

#include "goakt/base/result.h"
#include "goakt/base/uuid.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace goakt {

// The address of an actor, in the text form that GoAkt nodes exchange:
//
//   goakt://SYSTEM@HOST:PORT/NAME
//   goakt://SYSTEM@HOST:PORT/PARENT/NAME
//
// PARENT lists all ancestors, so it may be a path such as a/b. GoAkt up to 4.5 knows only the
// direct parent; see short_address(). If HOST is an IPv6 address, it is written in brackets. GoAkt
// can neither write nor parse that form.
//
// An Address also holds an incarnation, which distinguishes successive actors of the same name. The
// incarnation is not part of the text and is transmitted separately. A default-constructed Address
// means that a message has no sender (NoSender in GoAkt). Constructors do not check their
// arguments; use validate(). Immutable value.
class GOAKT_INTERNAL_API Address {
 public:
  struct Parts {
    std::string_view system;
    std::string_view host;
    std::int32_t port = 0;
    std::string_view parent = {};
    std::string_view name;
  };

  Address() = default;
  explicit Address(const Parts& parts, Uuid incarnation = {});

  // Parses the text form. Does not check names and port; use validate(). Error: invalid_argument.
  [[nodiscard]] static Result<Address> parse(std::string_view text, Uuid incarnation = {});

  // Returns the first violated rule, in the order in which GoAkt checks them: endpoint, system,
  // name, length and characters of the name, incarnation. An error about the parent is added on a
  // second line. NoSender is valid.
  [[nodiscard]] Status validate() const;

  const std::string& text() const noexcept { return text_; }

  std::string_view system() const noexcept;
  // An IPv6 address is without its brackets.
  std::string_view host() const noexcept;
  // "127.0.0.1:3320" or "[::1]:3320", as join_host_port() writes it.
  std::string_view host_port() const noexcept;

  std::int32_t port() const noexcept { return port_; }

  // The direct parent. Empty if the actor has no parent in its address.
  std::string_view parent_name() const noexcept;
  std::string_view name() const noexcept;
  // NAME or PARENT/NAME, which identifies the actor in requests to its node.
  std::string_view qualified_name() const noexcept;

  Uuid incarnation() const noexcept { return incarnation_; }

  // Returns true for a default-constructed address.
  bool is_no_sender() const noexcept;

  bool has_parent() const noexcept { return parent_length_ != 0; }

  // Returns the address of a child of this actor.
  Address child(std::string_view name, Uuid incarnation = {}) const;
  // Returns the address that this actor would have on the node HOST:PORT, without an incarnation.
  // Error: invalid_argument.
  [[nodiscard]] Result<Address> on_node(std::string_view node) const;
  // Returns the address of another actor of the same node: "a" or "a/b".
  Address with_path(std::string_view path) const;
  Address with_incarnation(Uuid incarnation) const;

  // Compares system, host, port and the whole path, but not the incarnation.
  friend bool operator==(const Address& a, const Address& b) noexcept {
    return a.port_ == b.port_ && a.qualified_name() == b.qualified_name() &&
           a.system() == b.system() && a.host() == b.host();
  }

  // Returns true if both addresses refer to the same incarnation. Returns false if one of the
  // incarnations is unknown.
  bool same_incarnation(const Address& other) const noexcept {
    return *this == other && !incarnation_.is_none() && incarnation_ == other.incarnation_;
  }

  // Compares the whole text, ignoring case, as GoAkt does for PIDs.
  bool same_text(const Address& other) const noexcept;

 private:
  std::string text_;
  // The lengths of the parts of `text_`. Their positions follow from the text form.
  std::uint32_t system_length_ = 0;
  std::uint32_t host_length_ = 0;
  std::uint32_t host_port_length_ = 0;
  std::uint32_t parent_length_ = 0;
  std::int32_t port_ = 0;
  Uuid incarnation_;
};

// Returns the beginning of a path that the registry of a cluster knows: the name of the top-level
// actor, or the path of a grain. The result refers to `path`.
GOAKT_INTERNAL_API std::string_view top_level_path(std::string_view path);

// Returns the text of an address with only the direct parent, which every GoAkt (Go) can parse.
GOAKT_INTERNAL_API std::string short_address(std::string_view address);
// Returns true if short_address() returns another text.
GOAKT_INTERNAL_API bool is_long_address(std::string_view address);

}  // namespace goakt

template <>
struct std::hash<goakt::Address> {
  std::size_t operator()(const goakt::Address& address) const noexcept {
    const std::hash<std::string_view> text_hash;
    return (text_hash(address.qualified_name()) * 31 + text_hash(address.host_port())) * 31 +
           text_hash(address.system());
  }
};
