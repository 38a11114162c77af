#include "goakt/server/daemon/daemon.h"

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/async/thread_refusal.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/config/topology.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/node/crash_log_store.h"
#include "goakt/node/node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/telemetry/audit_log.h"
#include "goakt/plugin/application.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/remote/wire/protobuf_compat.h"
#include "goakt/server/admin/service.h"
#include "goakt/server/admin/settings_check.h"
#include "goakt/server/api/service.h"
#include "goakt/server/daemon/bundle_file.h"
#include "goakt/server/daemon/command_line.h"
#include "goakt/server/daemon/config_commands.h"
#include "goakt/server/daemon/crash_handler.h"
#include "goakt/server/daemon/data_directory.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/event_logger.h"
#include "goakt/server/daemon/exit_codes.h"
#include "goakt/server/daemon/initial_actors.h"
#include "goakt/server/daemon/node_log.h"
#include "goakt/server/daemon/quorum_loss.h"
#include "goakt/server/daemon/registration.h"
#include "goakt/server/daemon/service_manager.h"
#include "goakt/server/daemon/signals.h"
#include "goakt/server/daemon/start_notice.h"
#include "goakt/server/daemon/state_commands.h"
#include "goakt/server/daemon/tls_commands.h"
#include "goakt/server/daemon/token_commands.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <sys/resource.h>
#include <unistd.h>
#include <vector>

namespace goakt::daemon {

namespace {

using Clock = std::chrono::steady_clock;

// Interval of notifications to the service manager while the node stops.
constexpr std::chrono::milliseconds kStopInterval{1000};

std::string joined(const std::vector<std::string>& names) {
  std::string all;
  for (const std::string& name : names) all.append(all.empty() ? "" : ",").append(name);
  return all;
}

// Sets the hooks of reloads, which SIGHUP and the admin API start.
void set_reload_hooks(node::NodeOptions& options, const NodeLog& log,
                      const ServiceManager& manager) {
  options.before_reload = [&] {
    manager.reloading();
    log.output->reopen();
  };
  options.after_reload = [&](const config::Settings& before, const config::Settings& now,
                             const Result<config::ReloadReport>& report) {
    if (report) {
      log.set_levels(before, now);
      for (const config::Diagnostic& warning : report->warnings)
        log.logger.warn("configuration has a warning",
                        {{"location", warning.location}, {"warning", warning.text}});
      log.logger.info("configuration reloaded", {{"changed", joined(report->changed)},
                                                 {"needsRestart", joined(report->needs_restart)}});
    } else {
      log.logger.log(LogLevel::error, "configuration not reloaded", report.error());
    }
    manager.ready("running");
  };
}

// A running node and what the main thread needs to control it.
struct Running {
  const Signals& signals;
  const NodeLog& log;
  const ServiceManager& manager;
  node::Node& node;
  api::Service* api;  // null if api.listen is empty
  // It starts early, so that a node that can get no further thread still stops.
  TaskThread& stopper;
};

// Returns null if the node cannot be drained.
operations::Maintenance* maintenance_of(const node::Node& node) {
  const operations::Registry* const registry = node.local().registry();
  return registry != nullptr ? &registry->maintenance : nullptr;
}

bool ends_node(int signal) {
  return signal == SIGTERM || signal == SIGINT;
}

// Why a node that was ready stops. `leave`: on request of an operator. `failure`: of the actor
// system.
enum class StopCause { sigterm, sigint, leave, quorum_lost, failure };

const char* signal_of(StopCause cause) {
  return cause == StopCause::sigterm ? "SIGTERM" : cause == StopCause::sigint ? "SIGINT" : "none";
}

// Returns nothing if the node keeps running without a quorum.
std::optional<QuorumLoss> watch_quorum(const config::Settings& settings) {
  constexpr auto kKey = config::kShutdownExitOnQuorumLoss;
  if (!config::topology_of(settings).is_cluster || settings.text(kKey) == "never")
    return std::nullopt;
  return QuorumLoss(settings.get(kKey));
}

// Handles signals until the node should stop.
StopCause serve(const Running& running, admin::Service& admin, StartNotice& notice) {
  std::optional<QuorumLoss> quorum_loss = watch_quorum(running.node.reloader().settings());
  auto interval = running.manager.watchdog_interval();
  if (quorum_loss)
    interval = std::min(interval.value_or(QuorumLoss::kInterval), QuorumLoss::kInterval);
  for (;;) {
    if (running.node.health().has_failed()) return StopCause::failure;
    operations::Maintenance* const maintenance = maintenance_of(running.node);
    if (maintenance != nullptr && maintenance->drainer().has_decided_to_leave())
      return StopCause::leave;
    if (quorum_loss && quorum_loss->update(running.node.local().view().has_quorum(),
                                           SystemClock::instance().now()))
      return StopCause::quorum_lost;
    const auto pause = notice.update();
    switch (running.signals.wait(pause ? std::min(*pause, interval.value_or(*pause)) : interval)) {
      case SIGTERM:
        return StopCause::sigterm;
      case SIGINT:
        return StopCause::sigint;
      case SIGHUP:
        running.node.audit_log().log().info("signal", {{"signal", "SIGHUP"}, {"action", "reload"}});
        static_cast<void>(running.node.reloader().reload());  // The hooks log the result.
        break;
      case SIGUSR1:
        running.log.output->reopen();
        running.node.audit_log().reopen();
        break;
      case SIGUSR2:
        if (const Status started = write_bundle(
                running.node.local(), running.node.operations(), admin.router(),
                data_directory(running.node.reloader().settings()), running.log.logger);
            !started)
          running.log.logger.log(LogLevel::error, "debug bundle not written", started.error());
        break;
      case SIGQUIT:
        running.log.write_stacks();
        break;
      default:
        break;
    }
    if (running.manager.watchdog_interval() && running.node.health().is_alive())
      running.manager.alive();
  }
}

// Stops the node. A second signal ends a drain. Returns nothing if another signal ended the wait
// for the actors.
std::optional<Status> stop_node(const Running& running, StopRequest& request) {
  // Uses another thread, so that this one can handle signals and notify the service manager.
  std::optional<Status> outcome;
  std::atomic<bool> done = false;
  running.stopper.executor()({}, [&] {
    // First, so that the calls in flight end while all actors can still be reached.
    if (running.api != nullptr) running.api->stop();
    outcome.emplace(running.node.stop());
    done.store(true, std::memory_order_release);
    running.signals.wake();
  });
  while (!done.load(std::memory_order_acquire)) {
    const std::size_t left = running.node.system().num_actors();
    running.manager.stopping("stopping, " + std::to_string(left) + " actors left",
                             kStopInterval * 30);
    running.manager.alive();
    const int signal = running.signals.wait(kStopInterval);
    if (signal == SIGQUIT) running.log.write_stacks();
    if (ends_node(signal) && request.is_escalation(SystemClock::instance().now())) {
      operations::Maintenance* const maintenance = maintenance_of(running.node);
      if (maintenance != nullptr && maintenance->shutdown().skip_drain()) {
        request = StopRequest(SystemClock::instance().now());
        continue;
      }
      return std::nullopt;  // The process ends shortly.
    }
  }
  running.stopper.stop();
  return outcome;
}

// Ends the process without destroying anything that other threads may still use.
[[noreturn]] void exit_at_once(int exit, const NodeLog& log) {
  log.logger.flush();
  ::_exit(exit);
}

// Ends the process without waiting for threads that still run actors or hooks.
[[noreturn]] void exit_uncleanly(int exit, const Running& running, const std::string& why) {
  running.log.logger.error("goaktd stopped uncleanly",
                           {{"error", why}, {"actorsLeft", running.node.system().num_actors()}});
  exit_at_once(exit, running.log);
}

// Ends the process after the actor system has failed. Waits for the actors to stop, but without
// resetting the watchdog of the service manager.
[[noreturn]] void exit_after_failure(const Running& running) {
  const Error why = Error(ErrorCode::internal, "the actor system failed")
                        .with_hint("see the preceding log lines of the logger \"system\"");
  running.log.logger.log(LogLevel::error, "goaktd failed", why,
                         {{"actors", running.node.system().num_actors()}});
  while (!running.node.health().has_ended()) {
    running.manager.stopping("failed: " + why.message(), kStopInterval * 30);
    const int signal = running.signals.wait(kStopInterval);
    if (signal == SIGQUIT) running.log.write_stacks();
    if (ends_node(signal)) break;
  }
  exit_uncleanly(kFailed, running, why.message());
}

// Runs the start hooks and spawns `actors`. Uses another thread, so that this one can handle
// signals. If the node should not become ready, stops it and returns the exit code.
std::optional<int> start_actors(const Running& running,
                                const std::vector<operations::SpawnRequest>& actors) {
  Status started;
  std::atomic<bool> done = false;
  BlockingPool starter("goakt-lifecycle", 1);
  starter.submit([&] {
    await_store_migration(running.node, actors, [&](const std::string& progress) {
      running.log.logger.info("the start waits for the store", {{"reason", progress}});
      running.manager.starting("waiting for the store", std::chrono::minutes(5));
    });
    started = start_initial_actors(running.node, actors, running.log.logger);
    if (started) {
      running.node.local().stored().start();
      running.node.local().stored().await_offer();
    }
    done.store(true, std::memory_order_release);
    running.signals.wake();
  });
  std::set<int> later;
  int signal = 0;
  while (!ends_node(signal) && !done.load(std::memory_order_acquire)) {
    signal = running.signals.wait(std::nullopt);
    if (signal == SIGQUIT)
      running.log.write_stacks();
    else if (signal != Signals::kWoken)
      later.insert(signal);
  }
  const bool is_cancelled = ends_node(signal);
  if (!is_cancelled) {
    starter.stop();
    if (started) {
      for (const int other : later) std::raise(other);  // It is blocked, so serve() handles it.
      return std::nullopt;
    }
    const config::Settings settings = running.node.reloader().settings();
    report_error(kFailed, started.error(), &settings);
  }
  StopRequest request(SystemClock::instance().now());
  // Stopping the node also ends the calls that a start hook may be waiting for.
  const auto stopped = stop_node(running, request);
  running.signals.end_at_once(request.escalates_from());
  if (!stopped || !*stopped)
    exit_uncleanly(
        is_cancelled ? kNotClean : kFailed, running,
        stopped ? stopped->error().message() : "a second signal ended the wait for actors");
  plugin::Application& application = running.node.application();
  if (is_cancelled) {
    starter.stop();
    // The start hook that was running may have succeeded, and made further stop hooks due.
    for (const HookTime time : {HookTime::before_drain, HookTime::after_actors})
      if (const Status late = application.stop(time, running.node.system()); !late)
        exit_uncleanly(kNotClean, running, late.error().message());
  }
  if (plugin::has_abandoned_calls())
    exit_uncleanly(is_cancelled ? kNotClean : kFailed, running, "a start hook has not returned");
  if (!is_cancelled) return kFailed;
  running.log.logger.info("goaktd stopped before it was ready");
  return kOk;
}

// The soft limit is often 1,024 for the sake of select(), which the node does not use.
void raise_open_file_limit() {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
}

// Creates the node, runs it until it stops, and destroys it. Returns the exit code.
int host_node(CommandLine line, config::Settings settings, Kinds kinds,
              const std::vector<operations::SpawnRequest>& actors,
              std::shared_ptr<const schema::MessageTypes> types, Clock::time_point begin,
              const Signals& signals, const NodeLog& log) {
  const auto data = make_data_directory(line, settings, kinds, log.logger);
  if (!data) return report_error(kNoDataDirectory, data.error(), &settings);
  const ServiceManager manager;
  node::NodeOptions options;
  options.log = log.logger;
  options.logs = log.lines;
  options.log_output = log.output;
  options.types = std::move(types);
  // Flags and environment cannot change, but the configuration files can.
  options.load_settings = [line, kinds] {
    return config::Settings::load(sources_of(line, kinds, admin::CheckPhase::reload));
  };
  options.on_failure = [&signals] { signals.wake(); };
  options.on_leave = options.on_failure;
  options.is_cancelled = [&signals] { return signals.take_stop_signal(); };
  options.on_waiting = [&manager](const std::string& awaited) {
    manager.starting("waiting for " + errors::in_one_line(awaited), std::chrono::minutes(5));
  };
  options.has_mutual_seeds = is_dev_seed(line, settings);
  set_reload_hooks(options, log, manager);
  auto node = node::Node::create(settings, std::move(kinds), std::move(options));
  if (!node) {
    const bool is_cancelled = node.error().is(ErrorCode::system_shutting_down);
    if (is_cancelled) log.logger.info("goaktd stopped before it was ready");
    const int exit =
        is_cancelled ? kOk : report_error(start_exit(node.error()), node.error(), &settings);
    if (plugin::has_abandoned_calls()) exit_at_once(exit, log);
    return exit;
  }

  auto admin = admin::Service::listen(settings, **node);
  if (!admin) return report_error(start_exit(admin.error()), admin.error(), &settings);
  const auto api = api::Service::listen(settings, **node);
  if (!api) return report_error(start_exit(api.error()), api.error(), &settings);
  if (*api) (*admin)->add_metrics(std::bind_front(&api::Service::write_metrics, api->get()));
  const CrashReporter crashes((*node)->crashes(), log.logger);
  if (const Status started = (*node)->start(); !started) {
    if (!started.error().is(ErrorCode::system_shutting_down))
      return report_error(start_exit(started.error()), started.error(), &settings);
    log.logger.info("goaktd stopped before it was ready");
    return kOk;
  }
  std::optional<EventLogger> events(std::in_place, (*node)->system(), log.logger);
  TaskThread stopper("goakt-lifecycle");
  const Running running{signals, log, manager, **node, api->get(), stopper};
  if (const auto exit = start_actors(running, actors)) return *exit;
  (*admin)->open();
  if (*api) (*api)->open();
  set_thread_refusal_handler(nullptr);
  StartNotice notice(**node, **admin, api->get(), log.logger, begin);
  notice.update();
  manager.ready("running");
  (*node)->crashes().note_ready();

  const StopCause cause = serve(running, **admin, notice);
  if ((*node)->health().has_failed()) exit_after_failure(running);
  if (cause == StopCause::quorum_lost)
    log.logger.error("the quorum was lost for longer than shutdown.exit-on-quorum-loss",
                     {{"present", (*node)->local().view().size()},
                      {"quorum", (*node)->local().view().quorum()}});
  StopRequest request(SystemClock::instance().now());
  log.logger.info("goaktd stopping",
                  {{"signal", signal_of(cause)}, {"actors", (*node)->system().num_actors()}});
  // Stop the system before the admin API: that ends asks for which admin requests may be waiting.
  const auto stopped = stop_node(running, request);
  signals.end_at_once(request.escalates_from());
  if (!stopped) exit_uncleanly(kNotClean, running, "a second signal ended the wait for actors");
  admin->reset();
  events.reset();
  if (!*stopped) exit_uncleanly(kNotClean, running, stopped->error().message());
  if (plugin::has_abandoned_calls())
    exit_uncleanly(kNotClean, running, "a reload hook has not returned");
  log.logger.info("goaktd stopped");
  if (cause == StopCause::quorum_lost) return kQuorumLost;
  operations::Maintenance* const maintenance = maintenance_of(**node);
  return maintenance != nullptr && maintenance->shutdown().is_drain_incomplete() ? kNotDrained
                                                                                 : kOk;
}

int run_node(const CommandLine& line, const config::Settings& settings, Kinds kinds,
             const std::vector<operations::SpawnRequest>& actors,
             std::shared_ptr<const schema::MessageTypes> types, Clock::time_point begin) {
  raise_open_file_limit();
  // A limit that is too low for the start would make it wait for ever. An orderly stop and the log
  // need threads too, so the process ends without them.
  set_thread_refusal_handler([](const Error& error) { ::_exit(report_error(kOsRefusal, error)); });
  const Signals signals;
  const auto log = NodeLog::open(settings);
  if (!log) return report_error(kIo, log.error(), &settings);
  handle_fatal_signals(log->format, settings.get(config::kLogFile));
  // libprotobuf prints a line for each string that is not valid UTF-8, which a peer could use to
  // flood standard error. The callers of its parsers report errors themselves, at a limited rate.
  protobuf_compat::silence_log();
  const int exit =
      host_node(line, settings, std::move(kinds), actors, std::move(types), begin, signals, *log);
  if (net::AbandonablePool::has_unfinished_tasks()) exit_at_once(exit, *log);
  return exit;
}

}  // namespace

int run(int argc, char** argv, const Program& program) {
  const auto begin = Clock::now();
  defer_operator_signals(true);
  // Plugins come first, because they add settings. Loading them forks, so no thread may exist.
  const CommandLine preview = preview_command_line(argc, argv);
  if (!preview.command.empty()) defer_operator_signals(false);
  const bool needs_plugins = preview.command.empty() || preview.command == "kinds";
  auto kinds = needs_plugins || preview.command.starts_with("config ")
                   ? register_kinds(preview, program)
                   : Kinds();
  if (!kinds && needs_plugins && !preview.exit) return report_error(kPlugin, kinds.error());
  const CommandLine line =
      parse_command_line(argc, argv, kinds ? kinds->keys() : config::KeyTable());
  // A flag may be unknown because its plugin could not be loaded.
  if (line.exit == kUsage && !kinds) report_error(kPlugin, kinds.error());
  if (line.exit) return *line.exit;
  if (line.command == "version")
    return print_output("goaktd " GOAKT_VERSION " build " + std::string(library_build_id()) + "\n");
  if (line.command.starts_with("config ") || line.command == "docs") {
    const int exit = run_config_command(line, kinds);
    // `config check --connect` may have given up on a server.
    if (net::AbandonablePool::has_unfinished_tasks()) ::_exit(exit);
    return exit;
  }
  if (line.command == "state init") {
    const int exit = run_state_command(line);
    if (net::AbandonablePool::has_unfinished_tasks()) ::_exit(exit);
    return exit;
  }
  if (line.command.starts_with("tls ")) return run_tls_command(line);
  if (line.command.starts_with("token ")) return run_token_command(line);
  if (!kinds) return report_error(kPlugin, kinds.error());
  auto settings = config::Settings::load(sources_of(line, *kinds));
  if (!settings) return report_error(settings_exit(settings.error()), settings.error());
  for (const config::Diagnostic& warning : settings->warnings())
    print_diagnostic("goaktd: warning: " + config::to_text({warning}) + "\n");

  if (line.command == "kinds") {
    std::string lines;
    for (const Kind* kind : kinds->all()) lines += kind->name + "  " + kind->from + "\n";
    return print_output(lines);
  }

  const InitialActors actors = read_initial_actors(*settings, *kinds);
  for (const Error& error : actors.errors) report_error(kConfiguration, error, &*settings);
  if (!actors.errors.empty()) return kConfiguration;
  auto types = schema::load_types(*settings);
  if (!types) return report_error(kPlugin, types.error(), &*settings);
  return run_node(line, *settings, *std::move(kinds), actors.requests, *std::move(types), begin);
}

}  // namespace goakt::daemon
