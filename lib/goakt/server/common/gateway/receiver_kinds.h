#pragma once

#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace goakt {
struct Kind;
}

namespace goakt::operations {
class LocalNode;
}

// The kind of a receiver decides which messages are parsed for it. It is null if this node does not
// have the kind, as for most actors of GoAkt (Go), or if the actor's node does not name it.
namespace goakt::server {

// Returns the kind of a grain or of an actor of this node. Returns nothing for an actor that is, or
// may be, on another node. For a grain of another datacenter, it is this node's kind of that name.
std::optional<const Kind*> local_kind_of(const Ref& to, const operations::LocalNode& node);

inline constexpr std::chrono::seconds kKindTimeout{5};

// Returns the kind of any handle or grain. It blocks while the node of a remote actor is asked.
const Kind* await_kind_of(const Ref& to, const operations::LocalNode& node,
                          Duration timeout = kKindTimeout);

// The result of looking up an actor by name: its handle and its kind. Both fields are empty if no
// node runs the actor.
struct FoundActor {
  Pid handle = {};
  std::optional<const Kind*> kind = {};  // empty if its node has not responded
};

// Caches the kinds of the named actors that run on other members. It serves code that must know an
// actor's kind but must not block. Thread-safe.
class KindCache : public std::enable_shared_from_this<KindCache> {
 public:
  // The cache is emptied when it has this many names.
  static constexpr std::size_t kMaxNames = 10'000;

  explicit KindCache(const operations::LocalNode& node) : node_(node) {}

  // Returns the kind that was read last, if it handles the type. So a cached kind refuses no
  // message, although the name may belong to another actor by now.
  std::optional<const Kind*> find(const std::string& name, std::string_view type);

  // Finds the actor and asks its node. Only NAME@DATACENTER is searched outside this cluster. Calls
  // `done` on any thread. Requires a cluster with an actor registry. Errors: those of the lookup.
  void read(const std::string& name, std::function<void(Result<FoundActor>)> done);

 private:
  void remember(const std::string& name, std::optional<const Kind*> kind);

  const operations::LocalNode& node_;
  Mutex mutex_;
  std::unordered_map<std::string, const Kind*> kinds_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::server
