#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/extension.h"
#include "goakt/actor/system.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/metrics.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/adapters.h"
#include "goakt/remote/wire/payload_type.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

// These are defined by <goakt/activities.h>.
namespace internal {
struct ActivityFactory;
template <class A, class... Args>
ActivityFactory activity_factory_of(const ActivityOptions& options, const Args&... args);
}  // namespace internal

// These are defined by <goakt/webhooks.h>.
namespace internal {
struct Webhook;
template <class W, class... Args>
Webhook webhook_of(const Args&... args);
}  // namespace internal

namespace wire {
class Serializers;
}

// A class of actors or grains that has been registered with a node under a name. Operators and
// other nodes use that name to spawn the actors or to address the grains.
struct Kind : internal::KindFactory {
  std::string name;  // as in `goaktctl spawn --kind`, for example "bank.crasher"
  std::string from;  // what registered the kind: the plugin's name, "demo" or "program"
  std::vector<const MessageType*> accepts;  // the handled message types; empty: any type
  SpawnOptions defaults;                    // for options that a spawn request does not set
};

// Returns the `exposes` and `authorize` of a kind, or null if `kind` is null.
inline const internal::Exposure* exposure_of(const Kind* kind) {
  return kind != nullptr ? kind->exposure : nullptr;
}

// A registered type of dependency, which is an object that an actor is given when it is spawned.
// The node uses it to deserialize the dependencies in spawn requests from operators and other
// nodes.
struct DependencyType {
  std::string name;                                   // Dependency::type_name()
  std::string from;                                   // as in Kind
  std::function<std::shared_ptr<Dependency>()> make;  // creates one without data
};

// When a node calls a hook; see Plugin::on_start and the functions after it.
enum class HookTime : std::uint8_t { start, reload, before_drain, after_actors };

// A lifecycle hook that a plugin has registered: a function, and the point in the node's life at
// which it is called.
struct Hook {
  std::string from;                         // as in Kind
  HookTime time;                            // when it is called
  std::function<Status(ActorSystem&)> run;  // may block and throw
};

// A named function that tells whether an application is ready to serve requests. The application
// registers it with Plugin::readiness_check.
struct ReadinessCheck {
  std::string name;                         // as /readyz shows it
  std::function<Status(ActorSystem&)> run;  // may block and throw
};

// Creates an extension that an application has registered with Plugin::extension.
struct ExtensionFactory {
  std::string from;                                          // as in Kind
  std::function<Result<std::shared_ptr<Extension>>()> make;  // may block and throw
};

// The section of the configuration that belongs to one plugin. It is the type-erased form of what
// Plugin::settings registers.
struct SettingsSection {
  std::string name;                   // of the table in configuration files
  std::vector<std::string> required;  // the keys that must not be empty
  // Reads and checks the values. Returns the function that puts them into effect.
  std::function<Result<std::function<void()>>(const config::Settings&)> read;
};

// The catalog of everything that plugins, or a program that embeds the node, have registered with a
// node: kinds, dependency types, serializers, settings, extensions, hooks, metrics, and the
// factories of discovery providers and control planes (Adapters). Fill it before the node starts.
// After that, all threads may read it.
class GOAKT_API Kinds {
 public:
  // Without adapters.
  Kinds() : Kinds(Adapters()) {}

  // A member of a cluster needs at least one discovery provider.
  explicit Kinds(Adapters adapters);

  // Registers a kind. Errors: invalid_argument if the name is already registered or is not valid,
  // and those of invalid options.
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

  // Registers a kind of activity. Error: invalid_argument if the name is already registered, or if
  // it or an option is not valid.
  [[nodiscard]] Status add_activity(internal::ActivityFactory factory);

  // Returns the kinds of activity in the order of their registration.
  const std::vector<std::shared_ptr<const internal::ActivityFactory>>& activities() const {
    return activities_;
  }

  // Registers a webhook. Error: invalid_argument if the name is already registered or is not valid.
  [[nodiscard]] Status add_webhook(internal::Webhook webhook);

  // Returns the webhooks in the order of their registration.
  const std::vector<std::shared_ptr<const internal::Webhook>>& webhooks() const {
    return webhooks_;
  }

  // Registers a type that is not a protobuf message. Error: invalid_argument if its name is empty,
  // or if the name or the type is already registered.
  [[nodiscard]] Status add_message(const wire::PayloadType& type);

  // Returns what encodes and decodes the messages of other nodes.
  std::shared_ptr<const wire::Serializers> serializers() const { return serializers_; }

  // Registers settings, whose names begin with that of the section. Error: invalid_argument if a
  // name is not valid or is already in use, or if a default is not valid.
  [[nodiscard]] Status add_settings(SettingsSection section, std::span<const config::Key> keys);

  // Returns the keys of the node and those of add_settings().
  const config::KeyTable& keys() const { return keys_; }

  // Returns the sections in the order of their registration.
  const std::vector<SettingsSection>& sections() const { return sections_; }

  // Registers a metric. Error: invalid_argument if it is not valid or its name is already in use.
  [[nodiscard]] Status add_metric(const goakt::metrics::Metric& metric);

  // Returns the metrics in the order of their registration.
  const std::vector<goakt::metrics::Metric>& metrics() const { return metrics_; }

  std::vector<ExtensionFactory> extensions = {};      // in the order of their registration
  std::vector<Hook> hooks = {};                       // in the order of their registration
  std::vector<ReadinessCheck> readiness_checks = {};  // in the order of their registration
  std::vector<std::string> accepted_changes = {};     // see Plugin::accept_change

  // Registers a discovery provider. Error: invalid_argument if the name is already registered.
  [[nodiscard]] Status add_discovery_provider(const std::string& name, discovery::Factory factory);

  // Returns the factories of the constructor and those of add_discovery_provider().
  const Adapters& adapters() const { return adapters_; }

 private:
  std::map<std::string, Kind, std::less<>> by_name_;
  std::map<std::string, DependencyType, std::less<>> dependencies_;
  std::shared_ptr<const wire::Serializers> serializers_;
  std::vector<std::shared_ptr<const internal::ActivityFactory>> activities_;
  std::vector<std::shared_ptr<const internal::Webhook>> webhooks_;
  config::KeyTable keys_;
  std::vector<SettingsSection> sections_;
  std::vector<goakt::metrics::Metric> metrics_;
  std::vector<wire::PayloadType> messages_;
  Adapters adapters_;
};

}  // namespace goakt
