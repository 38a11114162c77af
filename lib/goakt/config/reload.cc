#include "goakt/config/reload.h"

#include <algorithm>

namespace goakt::config {

Result<std::shared_ptr<const schema::MessageTypes>> load_message_types(const Settings& settings) {
  return schema::MessageTypes::load(settings.text("plugins.proto-dir"),
                                    !settings.is_default("plugins.proto-dir"));
}

Reloader::Reloader(Settings settings, std::shared_ptr<const schema::MessageTypes> types,
                   Options options)
    : options_(std::move(options)), settings_(std::move(settings)), types_(std::move(types)) {}

Settings Reloader::settings() const {
  MutexLock lock(mutex_);
  return settings_;
}

std::shared_ptr<const schema::MessageTypes> Reloader::types() const {
  MutexLock lock(mutex_);
  return types_;
}

void Reloader::set_hook(std::string name, ReloadHook hook) {
  MutexLock lock(reload_mutex_);
  std::erase_if(hooks_, [&](const auto& entry) { return entry.first == name; });
  if (hook) hooks_.emplace_back(std::move(name), std::move(hook));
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
  Plan plan{*std::move(loaded), {}, {}, {}};
  GOAKT_TRY(plan.types, load_message_types(plan.settings));
  std::vector<std::string> fixed;
  for (const auto& [name, hook] : hooks_) {
    GOAKT_TRY(PreparedReload prepared, hook(plan.settings));
    fixed.insert(fixed.end(), prepared.needs_restart.begin(), prepared.needs_restart.end());
    if (prepared.apply) plan.steps.push_back(std::move(prepared.apply));
  }
  for (const Key& key : before.keys()) {
    if (plan.settings.text(key.name) == before.text(key.name)) continue;
    if (key.reload && std::find(fixed.begin(), fixed.end(), key.name) == fixed.end()) {
      plan.report.changed.emplace_back(key.name);
    } else {
      plan.report.needs_restart.emplace_back(key.name);
      plan.settings.copy_value(key.name, before);
    }
  }
  return plan;
}

Result<ReloadReport> Reloader::apply(const Settings& before) {
  GOAKT_TRY(Plan plan, prepare(before));
  for (const auto& step : plan.steps) step();
  MutexLock lock(mutex_);
  settings_ = std::move(plan.settings);
  types_ = std::move(plan.types);
  return std::move(plan.report);
}

}  // namespace goakt::config
