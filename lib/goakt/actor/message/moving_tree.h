#pragma once

#include "goakt/actor/message/loss.h"
#include "goakt/base/names.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// What travels with a top-level actor that moves to another node. Plain values.
namespace goakt {

// Describes one descendant of a top-level actor that is moving to another node.
struct Descendant {
  // The limits of one tree. A node refuses a tree that exceeds them.
  static constexpr std::size_t kMaxCount = 100'000;
  static constexpr std::size_t kMaxDepth = 100;

  // Begins with the name of the top-level actor, as in "orders/inventory".
  std::string path;
  std::string kind;
  // Set if it was spawned from outside, so that the runtime starts it again. The encoding is that
  // of remote/child_options.h.
  std::optional<std::string> options = {};
  std::optional<std::string> snapshot = {};

  // Returns false if there is no use in sending it.
  bool has_content() const { return options || snapshot; }

  // Returns an upper bound of its size in a request.
  std::size_t bytes() const {
    constexpr std::size_t kFraming = 32;
    return kFraming + path.size() + kind.size() + (options ? options->size() : 0) +
           (snapshot ? snapshot->size() : 0);
  }
};

// Returns true if `path` consists of valid names, and is below the actor `top` by at most
// Descendant::kMaxDepth levels.
inline bool is_descendant_path(std::string_view path, std::string_view top) {
  if (!path.starts_with(top)) return false;
  path.remove_prefix(top.size());
  for (std::size_t depth = 0; depth < Descendant::kMaxDepth && path.starts_with('/'); ++depth) {
    const std::string_view name = path.substr(1, path.find('/', 1) - 1);
    if (!names::check_user_actor(name)) return false;
    path.remove_prefix(1 + name.size());
    if (path.empty()) return true;
  }
  return false;
}

// Describes a top-level actor and its descendants that are about to move to another node. The
// runtime passes this description to the callback TreeMove::review, which can still refuse the
// move. At that point, the actors have no handlers in progress, but have not stopped yet.
struct MovingTree {
  // The top-level actor, and the size of its snapshot.
  std::string name;
  std::size_t snapshot_bytes = 0;
  // Parents precede their children.
  std::vector<Descendant> descendants = {};
  // What the stop loses, whichever node continues.
  std::vector<Loss> losses = {};
};

}  // namespace goakt
