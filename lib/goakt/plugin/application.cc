#include "goakt/plugin/application.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/config/node_keys.h"
#include "goakt/plugin/internal/timed_call.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace goakt::plugin {

namespace {

// Returns the functions that put the values into effect, and adds the errors to `errors`.
std::vector<std::function<void()>> read_sections(const Kinds& kinds,
                                                 const config::Settings& settings,
                                                 std::vector<config::Diagnostic>& errors) {
  std::vector<std::function<void()>> steps;
  for (const SettingsSection& section : kinds.sections()) {
    const std::size_t before = errors.size();
    for (const std::string& name : section.required)
      if (const config::Key key{.name = name, .type = {}}; settings.text(key).empty())
        errors.push_back(settings.diagnostic(key, "must be set"));
    if (errors.size() != before) continue;
    const Status read = guarded([&]() -> Status {
      GOAKT_TRY(steps.emplace_back(), section.read(settings));
      return {};
    });
    if (!read) errors.push_back({"[" + section.name + "]", read.error().message()});
  }
  return steps;
}

Result<std::function<void()>> prepare_settings(const Kinds& kinds,
                                               const config::Settings& settings) {
  std::vector<config::Diagnostic> errors;
  auto steps = read_sections(kinds, settings, errors);
  if (!errors.empty()) return fail(ErrorCode::invalid_argument, config::to_text(errors));
  return [steps = std::move(steps)] {
    for (const auto& step : steps) step();
  };
}

}  // namespace

std::vector<config::Diagnostic> check_application_settings(const Kinds& kinds,
                                                           const config::Settings& settings) {
  std::vector<config::Diagnostic> errors;
  read_sections(kinds, settings, errors);
  return errors;
}

Application::Application(const Kinds& kinds, const config::Settings& settings, Options options)
    : kinds_(kinds), initial_(settings), options_(std::move(options)) {}

Application::~Application() {
  static_cast<void>(stop_readiness_checks());
  while (!extensions_.empty()) extensions_.pop_back();
}

Result<std::unique_ptr<Application>> Application::create(const Kinds& kinds,
                                                         const config::Settings& settings,
                                                         Options options) {
  GOAKT_TRY(const auto apply, prepare_settings(kinds, settings));
  apply();
  std::unique_ptr<Application> self(new Application(kinds, settings, std::move(options)));
  for (const ExtensionFactory& factory : kinds.extensions) {
    // Shared, because the call may end late.
    const auto made = std::make_shared<std::shared_ptr<Extension>>();
    const auto make = [made, create = factory.make]() -> Status {
      GOAKT_TRY(*made, create());
      if (!*made) return fail(ErrorCode::invalid_argument, "it is null");
      return {};
    };
    const std::string what = "plugin " + factory.from + ": its extension could not be created";
    const Status result =
        self->call(what, config::kPluginsStartTimeout, make, self->options_.is_cancelled);
    if (!result) {
      // The call may be using the earlier extensions.
      if (has_abandoned_calls()) static_cast<void>(self.release());
      if (result.error().is(ErrorCode::system_shutting_down))
        return fail(ErrorCode::system_shutting_down);
      // With the application's error code, the exit code would suggest a fault of the node.
      return unexpected(Error(ErrorCode::init_failure, result.error().message())
                            .with_hint(std::string(result.error().hint())));
    }
    const std::string id = (*made)->id();
    if (std::ranges::any_of(self->extensions_,
                            [&](const auto& other) { return other->id() == id; }))
      return fail(ErrorCode::init_failure, what + ": another one has the same class or id");
    self->extensions_.push_back(std::move(*made));
  }
  return self;
}

Status Application::call(const std::string& what, config::DurationKey timeout_key,
                         std::function<Status()> code, const std::function<bool()>& is_cancelled) {
  bool was_cancelled = false;
  std::optional<Status> result = options_.runs_inline
                                     ? guarded(code)
                                     : call_within(initial_.get(timeout_key), std::move(code), [&] {
                                         return was_cancelled = is_cancelled && is_cancelled();
                                       });
  if (result && *result) return {};
  if (result) return unexpected(std::move(*result).error().while_doing(what));
  if (was_cancelled) return fail(ErrorCode::system_shutting_down);
  return unexpected(Error(ErrorCode::request_timeout,
                          what + ": it has not returned within " + initial_.text(timeout_key))
                        .with_hint(timeout_key.name() + " sets the limit"));
}

Status Application::run(const Hook& hook, ActorSystem& system) {
  constexpr const char* kNames[] = {"start", "reload", "stop", "after_stop"};  // by HookTime
  const std::string what =
      "plugin " + hook.from + ": its " + kNames[static_cast<int>(hook.time)] + " hook failed";
  const auto code = [&hook, &system] { return hook.run(system); };
  if (hook.time != HookTime::start) return call(what, config::kPluginsStopTimeout, code);
  // When the actors have stopped, a start hook has only the time of a stop hook to notice it.
  std::optional<TimePoint> limit;
  return call(what, config::kPluginsStartTimeout, code, [&] {
    const TimePoint now = SystemClock::instance().now();
    if (!limit && !system.is_running())
      limit = time_after(now, initial_.get(config::kPluginsStopTimeout));
    return limit && now >= *limit;
  });
}

bool Application::is_stopping() const {
  MutexLock lock(mutex_);
  return is_stopping_;
}

Status Application::start(ActorSystem& system) {
  for (const Hook& hook : kinds_.hooks) {
    if (hook.time == HookTime::start) {
      if (is_stopping() || !system.is_running())
        return fail(
            ErrorCode::system_shutting_down,
            "plugin " + hook.from + ": its start hook failed: the actor system has stopped");
      Status ran = run(hook, system);
      if (ran) continue;
      // Otherwise no node could start, and operators need one to end the quarantine.
      if (!ran.error().is(ErrorCode::quarantined)) return ran;
      options_.log.log(LogLevel::error, "a start hook has ended at a quarantined actor",
                       ran.error());
    } else if (hook.time != HookTime::reload) {
      MutexLock lock(mutex_);
      due_stop_hooks_.push_back(&hook);
    }
  }
  MutexLock lock(mutex_);
  if (options_.runs_inline || is_stopping_) return {};
  for (const ReadinessCheck& check : kinds_.readiness_checks)
    monitors_.emplace_back([&check, &system] { return check.run(system); },
                           options_.log.with({{"check", check.name}}));
  return {};
}

Status Application::stop_readiness_checks() {
  std::list<ReadinessMonitor> monitors;
  {
    MutexLock lock(mutex_);
    is_stopping_ = true;
    monitors.swap(monitors_);
  }
  for (ReadinessMonitor& monitor : monitors) monitor.request_stop();
  const TimePoint deadline =
      time_after(SystemClock::instance().now(), initial_.get(config::kPluginsStopTimeout));
  Status all;
  auto check = kinds_.readiness_checks.begin();
  for (ReadinessMonitor& monitor : monitors)
    if (const std::string& name = check++->name; !monitor.join(deadline))
      errors::add(all, fail(ErrorCode::request_timeout,
                            "the readiness check " + name + " has not returned"));
  return all;
}

Status Application::stop(HookTime time, ActorSystem& system) {
  Status all = stop_readiness_checks();
  std::vector<const Hook*> hooks;
  {
    MutexLock lock(mutex_);
    const auto is_due = [time](const Hook* hook) { return hook->time == time; };
    std::ranges::copy_if(due_stop_hooks_, std::back_inserter(hooks), is_due);
    std::erase_if(due_stop_hooks_, is_due);
  }
  MutexLock turn(turn_mutex_);
  for (; !hooks.empty(); hooks.pop_back()) errors::add(all, run(*hooks.back(), system));
  return all;
}

Result<config::PreparedReload> Application::prepare_reload(config::Settings fresh,
                                                           ActorSystem& system) {
  for (const config::Key& key : initial_.keys())
    if (!key.reload) fresh.copy_value(key, initial_);
  GOAKT_TRY(auto apply, prepare_settings(kinds_, fresh));
  return config::PreparedReload{{}, [this, &system, apply = std::move(apply)] {
                                  apply();
                                  run_reload_hooks(system);
                                }};
}

void Application::run_reload_hooks(ActorSystem& system) {
  MutexLock turn(turn_mutex_);
  for (const Hook& hook : kinds_.hooks)
    if (hook.time == HookTime::reload && !is_stopping())
      if (const Status ran = run(hook, system); !ran)
        options_.log.log(LogLevel::error, "a reload hook failed", ran.error());
}

std::vector<Application::Readiness> Application::readiness() const {
  std::vector<Readiness> all;
  MutexLock lock(mutex_);
  auto monitor = monitors_.begin();
  for (const ReadinessCheck& check : kinds_.readiness_checks)
    all.push_back(
        {check.name, monitor == monitors_.end() ? "it is not running" : monitor++->failure()});
  return all;
}

}  // namespace goakt::plugin
