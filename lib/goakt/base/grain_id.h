#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

namespace internal {
struct GrainIdParts;
}

// The id of a grain, KIND/NAME, such as `cart/4711`. If the class of the grain is known, prefer
// GrainOf, which checks messages at compile time. Value type.
//
// The kind consists of letters, digits, '.', '-' and '_', and is case-insensitive. The name is any
// UTF-8 text without control characters, such as "user@example.com". The constructors accept any
// string, but a message to an invalid id fails with the error that validate() returns.
//
// GoAkt (Go) allows fewer characters in names, so a name that it would not accept is escaped: the
// name gets the prefix "x--", and each byte except letters, digits, '.' and '-' is written as "_HH"
// in hexadecimal. In its escaped form, KIND/NAME may have at most kMaxSize bytes.
//
// To send a message to a grain of another datacenter, write KIND@DATACENTER/NAME, such as
// `cart@nyc/4711`. The datacenter follows the kind because a name may contain '@'. The datacenter
// consists of letters, digits, '-' and '_', is case-sensitive, and does not count towards kMaxSize.
// It serves only for routing: the grain itself, the wire and the database see only KIND/NAME.
class GOAKT_API GrainId {
 public:
  // The path of each grain in the tree of actors begins with this text, which the kind follows.
  static constexpr std::string_view kPathPrefix = "GoAktGrain.";
  // Precedes KIND/NAME wherever a text could also be PARENT/NAME of an actor.
  static constexpr std::string_view kTextPrefix = "grain/";
  // The maximum size of escaped(), in bytes.
  static constexpr std::size_t kMaxSize = 247;

  // An invalid id.
  GrainId() = default;
  // The id of the grain of that kind and name. The kind cannot include a datacenter.
  GrainId(std::string_view kind, std::string_view name);
  // Splits KIND/NAME or KIND@DATACENTER/NAME at the first slash.
  explicit GrainId(std::string_view id);

  // The inverse of escaped(). The result is invalid if the text is not that of any id, or has a
  // datacenter.
  static GrainId from_escaped(std::string_view text);
  // The inverse of path(). Returns nothing if the path is not that of a grain, or has a
  // datacenter.
  static std::optional<GrainId> from_path(std::string_view path);
  // The inverse of text(), whose result may be invalid. Also accepts the path or the whole address
  // of a grain's actor. Returns nothing for any other text.
  static std::optional<GrainId> from_text(std::string_view text);

  // Checks all parts. Error: invalid_grain_identity, with the rule that the id breaks.
  [[nodiscard]] Status validate() const;
  // The same for uses other than asks and tells, for which an id must not name a datacenter.
  [[nodiscard]] Status validate_local() const;

  // Returns the kind in lower case, without the datacenter.
  std::string kind() const { return escaped_.substr(0, kind_size_ - datacenter_size_); }

  // Returns true if the id names a datacenter, even if that is the one of this node.
  bool has_datacenter() const { return datacenter_size_ != 0; }

  // Returns the datacenter, or an empty string if the id names none.
  std::string datacenter() const;
  // Returns the id of the grain that has this kind and name in that datacenter. It is invalid if
  // `datacenter` is empty, so that a missing setting cannot select a local grain.
  [[nodiscard]] GrainId in_datacenter(std::string_view datacenter) const;
  // Returns KIND/NAME, the id that the grain has within its datacenter.
  [[nodiscard]] GrainId without_datacenter() const;

  // Returns the name as it was given.
  std::string name() const;
  // Returns KIND/NAME or KIND@DATACENTER/NAME, with that name.
  std::string to_string() const;

  // Returns grain/KIND/NAME, as Ref::to_string does.
  std::string text() const { return std::string(kTextPrefix).append(to_string()); }

  // Returns the same as to_string(), but with the escaped name.
  const std::string& escaped() const { return escaped_; }

  // Returns PARENT/NAME of the grain's actor, as in its address.
  std::string path() const { return std::string(kPathPrefix).append(escaped_); }

  // Returns a hash of the id, which is computed only once.
  std::size_t hash() const { return hash_; }

  friend bool operator==(const GrainId& a, const GrainId& b) {
    return a.escaped_ == b.escaped_ && a.fault_ == b.fault_;
  }

 private:
  friend struct internal::GrainIdParts;

  enum class Fault : std::uint8_t { none, kind, empty, length, characters, escaping, datacenter };

  std::string escaped_ = "/";
  std::size_t hash_ = 0;
  std::uint32_t kind_size_ = 0;        // of all that precedes the slash
  std::uint16_t datacenter_size_ = 0;  // including the '@'
  Fault fault_ = Fault::kind;
};

namespace internal {

// Views of the kind and the name in a GrainId, so that routing a message copies neither.
struct GrainIdParts {
  explicit GrainIdParts(const GrainId& id)
      : kind(id.escaped_.data(), id.kind_size_),
        escaped_name(std::string_view(id.escaped_).substr(id.kind_size_ + 1)) {}

  std::string_view plain_kind() const { return kind.substr(0, kind.find('@')); }

  std::string_view kind;          // with "@DATACENTER", if any, so that it matches no local kind
  std::string_view escaped_name;  // also the name of the grain's actor
};

}  // namespace internal

}  // namespace goakt

template <>
struct std::hash<goakt::GrainId> {
  std::size_t operator()(const goakt::GrainId& id) const noexcept { return id.hash(); }
};
