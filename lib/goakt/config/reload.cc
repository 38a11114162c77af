#include "goakt/config/reload.h"

#include "goakt/config/etcd.h"

#include <algorithm>

namespace goakt::config {

Reloader::Reloader(Settings settings, Options options)
    : options_(std::move(options)), settings_(std::move(settings)) {}

Settings Reloader::settings() const {
  MutexLock lock(mutex_);
  return settings_;
}

void Reloader::set_hook(std::string name, ReloadHook hook) {
  MutexLock lock(reload_mutex_);
  std::erase_if(hooks_, [&](const auto& entry) { return entry.first == name; });
  if (hook) hooks_.emplace_back(std::move(name), std::move(hook));
}

void Reloader::on_reload(std::string name, std::function<void(const Settings&)> apply) {
  set_hook(std::move(name), [apply = std::move(apply)](const Settings& fresh) {
    return PreparedReload{{}, std::bind_front(apply, fresh)};
  });
}

Result<ReloadReport> Reloader::reload() {
  MutexLock lock(reload_mutex_);
  const Settings before = settings();
  if (options_.before) options_.before();
  auto report = apply(before);
  if (options_.after) options_.after(before, settings(), report);
  return report;
}

Result<ReloadReport> Reloader::try_reload() {
  MutexLock lock(reload_mutex_);
  GOAKT_TRY(Plan plan, prepare(settings()));
  return std::move(plan.report);
}

Result<Reloader::Plan> Reloader::prepare(const Settings& before) {
  auto loaded = options_.load_settings ? options_.load_settings() : Result<Settings>(before);
  if (!loaded) return unexpected(std::move(loaded).error());
  Plan plan{*std::move(loaded), {}, {}};
  plan.report.warnings = plan.settings.warnings();
  // Several participants read this section, and all must see the same values.
  if (does_etcd_need_restart(before, plan.settings)) {
    for (const Key& key : before.keys()) {
      if (section_of(key.name) != "etcd" || plan.settings.text(key) == before.text(key)) continue;
      plan.report.needs_restart.emplace_back(key.name);
      plan.settings.copy_value(key, before);
    }
  }
  std::vector<KeyRef> fixed;
  for (const auto& [name, hook] : hooks_) {
    GOAKT_TRY(PreparedReload prepared, hook(plan.settings));
    fixed.insert(fixed.end(), prepared.needs_restart.begin(), prepared.needs_restart.end());
    if (prepared.apply) plan.steps.push_back(std::move(prepared.apply));
  }
  for (const Key& key : before.keys()) {
    if (plan.settings.text(key) == before.text(key)) continue;
    if (key.reload && std::find(fixed.begin(), fixed.end(), KeyRef(key)) == fixed.end()) {
      plan.report.changed.emplace_back(key.name);
    } else {
      plan.report.needs_restart.emplace_back(key.name);
      plan.settings.copy_value(key, before);
    }
  }
  return plan;
}

Result<ReloadReport> Reloader::apply(const Settings& before) {
  GOAKT_TRY(Plan plan, prepare(before));
  for (const auto& step : plan.steps) step();
  MutexLock lock(mutex_);
  settings_ = std::move(plan.settings);
  return std::move(plan.report);
}

}  // namespace goakt::config
