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
// string; a message to an invalid id fails with the error of validate().
//
// KIND/NAME has at most kMaxSize bytes after the name is escaped for GoAkt. A name that is valid in
// GoAkt stays as it is. In any other name, each byte except letters, digits, '.' and '-' takes
// three bytes ("_HH"), and the prefix "x--" is added.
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
  // The id of the grain of that kind and name.
  GrainId(std::string_view kind, std::string_view name);
  // Splits KIND/NAME at the first slash.
  explicit GrainId(std::string_view id);

  // The inverse of escaped(). The result is invalid if the text is not that of any id.
  static GrainId from_escaped(std::string_view text);
  // The inverse of path(). Returns nothing if the path is not that of a grain.
  static std::optional<GrainId> from_path(std::string_view path);
  // The inverse of text(), whose result may be invalid. Also accepts the path or the whole address
  // of a grain's actor. Returns nothing for any other text.
  static std::optional<GrainId> from_text(std::string_view text);

  // Checks the kind and the name. Error: invalid_grain_identity, with the rule that the id breaks.
  [[nodiscard]] Status validate() const;

  // Returns the kind in lower case.
  std::string kind() const { return escaped_.substr(0, kind_size_); }

  // Returns the name as it was given.
  std::string name() const;
  // Returns KIND/NAME with that name.
  std::string to_string() const;

  // Returns grain/KIND/NAME, as Ref::to_string does.
  std::string text() const { return std::string(kTextPrefix).append(to_string()); }

  // Returns KIND/NAME with the escaped name.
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

  enum class Fault : std::uint8_t { none, kind, empty, length, characters, escaping };

  std::string escaped_ = "/";
  std::size_t hash_ = 0;
  std::uint32_t kind_size_ = 0;
  Fault fault_ = Fault::kind;
};

namespace internal {

// Refers to the parts of an id, so that routing a message copies neither.
struct GrainIdParts {
  explicit GrainIdParts(const GrainId& id)
      : kind(id.escaped_.data(), id.kind_size_),
        escaped_name(std::string_view(id.escaped_).substr(id.kind_size_ + 1)) {}

  std::string_view kind;
  std::string_view escaped_name;  // also the name of the grain's actor
};

}  // namespace internal

}  // namespace goakt

template <>
struct std::hash<goakt::GrainId> {
  std::size_t operator()(const goakt::GrainId& id) const noexcept { return id.hash(); }
};
