#pragma once

#include "goakt/actor/extension.h"
#include "goakt/actor/system.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/node/adapters.h"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <typeinfo>
#include <utility>
#include <vector>

namespace goakt {

// A class of actors that operators and other nodes can spawn by name.
struct Kind {
  std::string name;  // as in `goaktctl spawn --kind`, for example "bank.account"
  std::string from;  // what registered the kind: the plugin's name, "demo" or "program"
  std::vector<const MessageType*> accepts;  // the handled message types; empty: any type
  SpawnOptions defaults;                    // for options that a spawn request does not set
  // Prepares the construction of one actor. Plugin::actor sets it.
  std::function<internal::ActorRecipe(const SpawnOptions&)> make;
  const std::type_info* type = nullptr;  // the class, whose actors are all of this kind
  std::optional<internal::DurableKind> durable = {};  // set if the class derives from Durable
  std::optional<internal::GrainRecipe> grain = {};    // set if messages activate its actors
};

// A class of dependencies that can be created from its marshalled form, for spawn requests of
// operators and other nodes.
struct DependencyType {
  std::string name;                                   // Dependency::type_name()
  std::string from;                                   // as in Kind
  std::function<std::shared_ptr<Dependency>()> make;  // creates one without data
};

// A function that a plugin runs when the node has started, to spawn its first actors.
struct StartHook {
  std::string from;                         // as in Kind
  std::function<Status(ActorSystem&)> run;  // see Plugin::on_start
};

// What plugins and programs have registered with a node: kinds, dependency types, start hooks and
// adapters. Fill it before the node starts; after that, all threads may read it.
class GOAKT_API Kinds {
 public:
  Kinds() = default;

  // A member of a cluster needs at least one discovery provider.
  explicit Kinds(Adapters adapters) : adapters_(std::move(adapters)) {}

  // Registers a kind. Error: invalid_argument if the name is already registered or is not valid.
  [[nodiscard]] Status add(Kind kind);
  // Registers a dependency type. Error: invalid_argument if the name is already registered.
  [[nodiscard]] Status add_dependency(DependencyType type);
  // Returns all registered dependency types, ordered by name.
  std::vector<const DependencyType*> dependencies() const;
  // Creates a dependency from its marshalled form. Errors: dependency_type_not_registered,
  // instance_not_dependency, and those of Dependency::unmarshal.
  [[nodiscard]] Result<std::shared_ptr<Dependency>> make_dependency(std::string_view type,
                                                                    std::string_view bytes) const;
  // Null if no kind of that name is registered.
  const Kind* find(std::string_view name) const;
  // Returns all registered kinds, ordered by name.
  std::vector<const Kind*> all() const;
  // Returns the names of all registered kinds in ascending order.
  std::vector<std::string> names() const;

  // Appends a function that runs when the node starts; see Plugin::on_start.
  void add_start_hook(StartHook hook) { start_hooks_.push_back(std::move(hook)); }

  // In the order of their registration.
  const std::vector<StartHook>& start_hooks() const { return start_hooks_; }

  // Registers a discovery provider. Error: invalid_argument if the name is already registered.
  [[nodiscard]] Status add_discovery_provider(const std::string& name, discovery::Factory factory);

  // Returns the factories of the constructor and those of add_discovery_provider().
  const Adapters& adapters() const { return adapters_; }

 private:
  std::map<std::string, Kind, std::less<>> by_name_;
  std::map<std::string, DependencyType, std::less<>> dependencies_;
  std::vector<StartHook> start_hooks_;
  Adapters adapters_;
};

}  // namespace goakt
