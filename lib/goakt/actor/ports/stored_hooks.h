#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>
#include <string_view>

namespace goakt {
struct Arrival;
}

// What the runtime knows of actors that are stored in the database.
namespace goakt::internal {

// The part of one spawn that concerns the database. The functions are called in this order.
class StoredStart {
 public:
  virtual ~StoredStart() = default;

  // The actor has its name, also in the cluster. Called on any thread, which must not wait.
  virtual void on_claimed() = 0;
  // Returns what the actor gets from the database, or null. May block.
  virtual Result<std::shared_ptr<const Arrival>> recall() = 0;
  // It has handled no message yet.
  virtual void on_started() = 0;
  // Called after recall() has succeeded. Returns the outcome of the spawn. May block.
  virtual Status finish(Status started) = 0;
};

// The interface through which the actor runtime reports the starts and ends of top-level actors,
// and of the descendants that were spawned from outside. The folder cluster/ implements it.
class StoredHooks {
 public:
  virtual ~StoredHooks() = default;

  // A top-level actor is being spawned. Returns null unless it may be stored.
  virtual std::shared_ptr<StoredStart> prepare(const Pid& actor) = 0;
  virtual void on_child_started(const Pid& child) = 0;
  // Returns true if that tree runs without the state that the database may have for it.
  virtual bool has_unread_row(const std::string& name) = 0;
  // Unless the end is final, the actor continues on another node or in another process.
  virtual void on_ended(std::string_view path, bool is_final) = 0;
};

}  // namespace goakt::internal
