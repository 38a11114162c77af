#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt::cluster {

// Summarizes what one kind of actor or activity can read and write: its handlers, state, events and
// indexes, and all fields of their types. Each of these is one *feature*.
struct KindInterface {
  std::uint32_t name = 0;      // a hash
  std::uint32_t digest = 0;    // of its features
  std::uint32_t features = 0;  // their number

  bool operator==(const KindInterface&) const = default;
};

// Identifies a build of the application by the interfaces of its kinds, so that members can order
// their builds without cluster.app-version (docs/internals/moves.md#updates-of-an-application).
// Builds that differ only in their code are equal, because each can read all data of the other.
struct GOAKT_INTERNAL_API AppBuild {
  std::uint32_t digest = 0;               // of `kinds`
  int generation = 0;                     // see TypeCatalog::add_build(); 0 without a database
  std::vector<KindInterface> kinds = {};  // sorted by name

  // Returns the digest as operators see it.
  std::string id() const;

  // Returns true if a kind that both have differs, and `other` has the higher generation or, if the
  // generations do not decide, more features in those kinds. Members that merely run different
  // kinds are therefore not ordered.
  bool precedes(const AppBuild& other) const;

  bool operator==(const AppBuild&) const = default;
};

}  // namespace goakt::cluster
