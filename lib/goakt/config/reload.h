#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::config {

// The result of a reload of the configuration. It lists the settings whose values have changed or,
// in a dry run, would change.
struct ReloadReport {
  std::vector<std::string> changed;        // in effect
  std::vector<std::string> needs_restart;  // without effect until the node restarts
  std::vector<Diagnostic> warnings = {};   // about the new configuration
};

// A configuration change that one component of a node has validated but not yet applied. A reload
// first collects these from all components, and applies them only if all are valid (see Reloader).
struct PreparedReload {
  // Keys whose change the participant cannot apply while it runs.
  std::vector<KeyRef> needs_restart = {};
  // Applies the change; must not fail. It is not called in a dry run, nor if another participant
  // rejects the configuration. An empty function does nothing.
  std::function<void()> apply = {};
};

// Reads and checks what a participant takes from a new configuration, without changing anything.
using ReloadHook = std::function<Result<PreparedReload>(const Settings&)>;

// Holds the effective configuration of a node, and reloads it while the node runs.
//
// A reload has two phases. In the first, the settings are read and validated, and each
// participating component reads and validates whatever else it needs, such as certificate files.
// Only if everything is valid does the second phase apply the changes. A dry run consists of the
// first phase alone. Thread-safe; one reload runs at a time.
class GOAKT_INTERNAL_API Reloader {
 public:
  struct Options {
    // Reads the configuration again. If empty, the settings stay and a reload reads only the files
    // that they name.
    std::function<Result<Settings>()> load_settings = {};
    // Called before and after each reload, but not for a dry run, on the thread that reloads.
    std::function<void()> before = {};
    std::function<void(const Settings& before, const Settings& now,
                       const Result<ReloadReport>& report)>
        after = {};
  };

  Reloader(Settings settings, Options options);

  Settings settings() const;

  // Adds the participant of that name or replaces its hook; a null hook removes it. Waits for a
  // running reload, so a removed hook is never called again.
  void set_hook(std::string name, ReloadHook hook);
  // The same for a participant that accepts any configuration.
  void on_reload(std::string name, std::function<void(const Settings&)> apply);

  // Errors: those of load_settings and of the hooks. Nothing has changed
  // then.
  [[nodiscard]] Result<ReloadReport> reload();
  // A dry run: the report and errors that reload() would give.
  [[nodiscard]] Result<ReloadReport> try_reload();

 private:
  struct Plan {
    Settings settings;  // keys that need a restart have their current values
    std::vector<std::function<void()>> steps;
    ReloadReport report;
  };

  [[nodiscard]] Result<Plan> prepare(const Settings& before) GOAKT_REQUIRES(reload_mutex_);
  [[nodiscard]] Result<ReloadReport> apply(const Settings& before) GOAKT_REQUIRES(reload_mutex_);

  const Options options_;
  Mutex reload_mutex_;  // held for a whole reload
  std::vector<std::pair<std::string, ReloadHook>> hooks_ GOAKT_GUARDED_BY(reload_mutex_);
  mutable Mutex mutex_;
  Settings settings_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::config
