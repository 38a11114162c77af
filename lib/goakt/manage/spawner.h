#pragma once

#include "goakt/actor/system.h"

#include <optional>
#include <string>

namespace goakt::manage {

// An operator's request to spawn an actor.
struct SpawnRequest {
  std::string name;                         // without the name of the parent
  std::string kind;                         // the name of a registered Kind
  std::string parent = {};                  // empty: a child of the user guardian
  SpawnOptions options = {};                // override the defaults of the kind
  std::optional<Singleton> singleton = {};  // instead of `placement`
  // The member that runs the actor; `options.role` limits the choice. No effect with a parent.
  Placement placement = Placement::local;
  std::string node = {};   // the id or remoting address of the member, instead of `placement`
  bool if_absent = false;  // succeed if an actor of that name and kind exists
  DatacenterSelector datacenter = {};  // see SpawnOnOptions

  // The exact name of the new actor: NAME, or PARENT/NAME.
  std::string full_name() const { return parent.empty() ? name : parent + "/" + name; }
};

}  // namespace goakt::manage
