#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/reload.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/readiness_monitor.h"

#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::plugin {

// Returns the errors in the settings of plugins, beyond those of single values.
GOAKT_INTERNAL_API std::vector<config::Diagnostic> check_application_settings(
    const Kinds& kinds, const config::Settings& settings);

// Returns true while code of a plugin runs for which a node has given up waiting. That code may use
// the node, so the process must end without destroying it.
GOAKT_INTERNAL_API bool has_abandoned_calls();

// Manages what plugins contribute to a node besides actors: settings, extensions, lifecycle hooks
// and readiness checks. If the code of a plugin throws or hangs, this class reports an error that
// names the plugin. Thread-safe.
class GOAKT_INTERNAL_API Application {
 public:
  struct Options {
    Logger log = {};
    // For seeded tests: calls everything on the caller's thread, and no readiness checks.
    bool runs_inline = false;
    // Polled while create() waits for an extension.
    std::function<bool()> is_cancelled = {};
  };

  // The latest result of one readiness check that a plugin has registered.
  struct Readiness {
    std::string name;
    std::string failure;  // empty if it succeeds
  };

  // Puts the settings into effect and creates the extensions. `kinds` must outlive the result.
  [[nodiscard]] static Result<std::unique_ptr<Application>> create(const Kinds& kinds,
                                                                   const config::Settings& settings,
                                                                   Options options);
  // Releases the extensions, the last one first.
  ~Application();

  const std::vector<std::shared_ptr<Extension>>& extensions() const { return extensions_; }

  // Runs the start hooks until one fails or stop() is called, and then begins the readiness checks.
  [[nodiscard]] Status start(ActorSystem& system);
  // Runs the stop hooks of that time that start() has passed and that have not run yet. Returns the
  // errors of all of them.
  [[nodiscard]] Status stop(HookTime time, ActorSystem& system);

  // A participant of Reloader, for the settings of the plugins.
  [[nodiscard]] Result<config::PreparedReload> prepare_reload(config::Settings fresh,
                                                              ActorSystem& system);

  std::vector<Readiness> readiness() const;

 private:
  Application(const Kinds& kinds, const config::Settings& settings, Options options);

  Status call(const std::string& what, config::DurationKey timeout_key,
              std::function<Status()> code, const std::function<bool()>& is_cancelled = {});
  Status run(const Hook& hook, ActorSystem& system);
  void run_reload_hooks(ActorSystem& system);
  Status stop_readiness_checks();
  bool is_stopping() const;

  const Kinds& kinds_;
  const config::Settings initial_;
  const Options options_;
  std::vector<std::shared_ptr<Extension>> extensions_;
  Mutex turn_mutex_;  // held while reload hooks or stop hooks run
  mutable Mutex mutex_;
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<const Hook*> due_stop_hooks_ GOAKT_GUARDED_BY(mutex_);
  // In the order of Kinds::readiness_checks, while the application runs.
  std::list<ReadinessMonitor> monitors_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::plugin
