#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>
#include <string_view>

namespace goakt {

// The base class of an extension: a service that all actors of a system share, such as a pool of
// database connections. Register an extension with Plugin::extension or SystemOptions::extensions.
// Actors then ask their context for it, giving either the extension's class or its id. An extension
// must be thread-safe.
class GOAKT_API Extension {
 public:
  Extension() = default;
  Extension(const Extension&) = delete;
  Extension& operator=(const Extension&) = delete;
  virtual ~Extension();

  // Returns the key by which actors can find the extension. An invalid id, such as one with fewer
  // than two characters, makes ActorSystem::create fail with invalid_id. By default, it is derived
  // from the class.
  virtual std::string id() const;
};

// The base class of a dependency: an object that is given to an actor when it is spawned
// (SpawnOptions::dependencies), and that the actor looks up by id through its context. If the actor
// is spawned on another node or moves there, its dependencies are serialized and sent along, each
// with the name of its type.
class GOAKT_API Dependency {
 public:
  Dependency() = default;
  Dependency(const Dependency&) = delete;
  Dependency& operator=(const Dependency&) = delete;
  virtual ~Dependency();

  // Returns the key by which the actor finds the dependency. An invalid id, such as one with fewer
  // than two characters, makes the spawn fail with invalid_id.
  virtual std::string id() const = 0;
  // The name of the type on the wire. By default, the name of the C++ class.
  virtual std::string type_name() const;
  // Encodes the state in any format that unmarshal() reads.
  virtual Result<std::string> marshal() const = 0;
  // Restores the result of marshal() in a default-constructed object.
  virtual Status unmarshal(std::string_view bytes) = 0;
};

}  // namespace goakt
