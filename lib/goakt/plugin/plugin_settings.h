#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

#include <atomic>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

// The settings of an application, as the members of a struct. See Plugin::settings.
namespace goakt {

// The options of one setting that a plugin declares, such as its help text and whether it is
// required.
struct SettingOptions {
  std::string doc = {};          // for --help and `config defaults`
  bool required = false;         // the value must be set, and not be empty
  bool secret = false;           // the value is never printed
  bool reload = false;           // a reload applies a new value; others need a restart
  std::int64_t min = INT64_MIN;  // the lowest valid number
  std::int64_t max = INT64_MAX;  // the highest valid number
  std::string choices = {};      // the only valid strings: "fast|safe"
};

// Declares one setting of a plugin, and binds it to a data member of the plugin's settings struct
// S.
template <class S>
struct Setting {
  // The member's initial value is the default. T is std::string, bool, an integer, double, a
  // std::chrono::duration, std::vector<std::string> or std::map<std::string, std::string>.
  template <class T>
  Setting(std::string key, T S::*member, SettingOptions chosen = {});

  std::string name;                // within its section
  SettingOptions options;          // with the range of the member's type, unless it is narrower
  config::KeyType type = {};       // follows from that of the member
  std::string default_value = {};  // as on the command line
  // Assigns the value of the key to the member.
  std::function<void(const config::Settings&, const std::string& key, S&)> read = {};
};

// The current values of an application's settings, as returned by Plugin::settings. Pass it to the
// constructors of actors and activities, and read the members of S through `->`. Copies refer to
// the same values. Thread-safe.
template <class S>
class Configured {
 public:
  // With fixed values, for tests of actors.
  explicit Configured(S values = {}) { replace(std::move(values)); }

  // Returns the current values, which a later reload neither changes nor destroys. They are the
  // defaults until the node has read its configuration, before it creates extensions and actors.
  const S& operator*() const { return *shared_->current.load(std::memory_order_acquire); }

  // As above.
  const S* operator->() const { return &**this; }

  // Sets new values, as a reload does.
  void replace(S values) const {
    MutexLock lock(shared_->mutex);
    shared_->current.store(&shared_->versions.emplace_back(std::move(values)),
                           std::memory_order_release);
  }

 private:
  struct Shared {
    std::atomic<const S*> current;
    Mutex mutex;
    // Reloads are rare, and readers need no lock if old values stay.
    std::list<S> versions GOAKT_GUARDED_BY(mutex);
  };

  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

template <class S>
template <class T>
Setting<S>::Setting(std::string key, T S::*member, SettingOptions chosen)
    : name(std::move(key)), options(std::move(chosen)) {
  using config::KeyType;
  using Values = const config::Settings&;
  const auto use = [&](KeyType of_member, auto get) {
    type = of_member;
    read = [member, of_member, get](Values values, const std::string& full_name, S& to) {
      // The key may lack the member's default, because that is secret or has no text.
      if (!values.is_default(config::Key{full_name, of_member}))
        to.*member = get(values, full_name);
    };
  };
  const auto append = [&](const std::string& item) {
    default_value.append(default_value.empty() ? "" : ",").append(item);
  };
  const T initial = S().*member;
  if constexpr (std::same_as<T, std::string>) {
    use(KeyType::text,
        [](Values values, const std::string& k) { return values.get(config::TextKey(k)); });
    default_value = initial;
  } else if constexpr (std::same_as<T, bool>) {
    use(KeyType::flag,
        [](Values values, const std::string& k) { return values.get(config::FlagKey(k)); });
    default_value = initial ? "true" : "false";
  } else if constexpr (std::integral<T>) {
    use(KeyType::number, [](Values values, const std::string& k) {
      return static_cast<T>(values.get(config::NumberKey(k)));
    });
    using Limits = std::numeric_limits<T>;
    if (std::cmp_less(options.min, Limits::min())) options.min = Limits::min();
    if (std::cmp_greater(options.max, Limits::max()))
      options.max = static_cast<std::int64_t>(Limits::max());
    default_value = std::to_string(initial);
  } else if constexpr (std::same_as<T, double>) {
    use(KeyType::real, [](Values values, const std::string& k) {
      return values.get(config::TypedKey<KeyType::real>(k));
    });
    default_value = config::real_text(initial);
  } else if constexpr (requires { std::chrono::ceil<std::chrono::milliseconds>(initial); }) {
    use(KeyType::duration, [](Values values, const std::string& k) {
      return std::chrono::ceil<T>(values.get(config::DurationKey(k)));
    });
    const auto ms = std::chrono::ceil<std::chrono::milliseconds>(initial).count();
    if (ms > 0)
      append(ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms");
  } else if constexpr (std::same_as<T, std::vector<std::string>>) {
    use(KeyType::list, [](Values values, const std::string& k) {
      return values.get(config::TypedKey<KeyType::list>(k));
    });
    for (const std::string& item : initial) append(item);
  } else {
    static_assert(std::same_as<T, std::map<std::string, std::string>>,
                  "a setting cannot have this type: see goakt/plugin/plugin_settings.h");
    use(KeyType::map, [](Values values, const std::string& k) {
      const auto items = values.get(config::TypedKey<KeyType::map>(k));
      return T(items.begin(), items.end());
    });
    for (const auto& [item, value] : initial) append(item + "=" + value);
  }
  if (options.required || options.secret) default_value.clear();
}

}  // namespace goakt
