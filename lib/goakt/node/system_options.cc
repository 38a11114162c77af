#include "goakt/node/system_options.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/plugin/http_client/transfers.h"

#include <charconv>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::node {

namespace {

Directive directive_of(std::string_view word) {
  return word == "resume"     ? Directive::resume
         : word == "restart"  ? Directive::restart
         : word == "escalate" ? Directive::escalate
                              : Directive::stop;
}

Status add_eviction(const config::Settings& settings, SystemOptions& options) {
  const std::string& policy = settings.text("system.eviction.policy");
  if (policy == "off") return {};
  const EvictionPolicy chosen = policy == "lru"   ? EvictionPolicy::lru
                                : policy == "lfu" ? EvictionPolicy::lfu
                                                  : EvictionPolicy::mru;
  GOAKT_TRY(options.eviction,
            EvictionStrategy::create(
                static_cast<std::size_t>(settings.number("system.eviction.limit")), chosen,
                static_cast<int>(settings.number("system.eviction.percentage"))));
  options.eviction_interval = settings.duration("system.eviction.interval");
  return {};
}

}  // namespace

Result<std::map<std::string, std::size_t>> dispatchers_of(const config::Settings& settings) {
  constexpr std::size_t kMaxThreads = 4'096;
  std::map<std::string, std::size_t> dispatchers;
  for (const auto& [name, text] : settings.map("system.dispatchers")) {
    std::size_t& threads = dispatchers[name];
    const char* const end = text.data() + text.size();
    const bool is_number = std::from_chars(text.data(), end, threads).ptr == end;
    if (!is_number || threads == 0 || threads > kMaxThreads)
      return fail(ErrorCode::invalid_argument,
                  "the dispatcher \"" + name + "\" needs from 1 to 4096 threads, not " + text);
  }
  return dispatchers;
}

Result<SystemOptions> system_options(const config::Settings& settings) {
  SystemOptions options;
  GOAKT_CHECK(add_eviction(settings, options));
  GOAKT_TRY(options.dispatchers, dispatchers_of(settings));
  options.workers = static_cast<std::size_t>(settings.number("system.dispatcher-workers"));
  options.blocking_threads = static_cast<std::size_t>(settings.number("system.blocking-threads"));
  options.throughput_budget =
      static_cast<std::uint32_t>(settings.number("system.throughput-budget"));
  options.ask_timeout = settings.duration("system.ask-timeout");
  options.shutdown_timeout = settings.duration("system.shutdown-timeout");
  options.passivation_timeout = settings.duration("system.passivation-timeout");
  options.actor_init_timeout = settings.duration("system.actor-init-timeout");
  options.actor_init_max_retries =
      static_cast<int>(settings.number("system.actor-init-max-retries"));
  options.inline_ask = settings.flag("system.inline-ask");
  options.stall_warning = settings.duration("system.stall-warning");
  options.stall_timeout = settings.duration("system.stall-timeout");
  options.wait_warning = settings.duration("system.wait-warning");
  options.memory.limit = static_cast<std::uint64_t>(settings.number("system.memory.limit"));
  options.memory.evict_percent = static_cast<int>(settings.number("system.memory.evict-percent"));
  options.memory.refuse_percent = static_cast<int>(settings.number("system.memory.refuse-percent"));
  options.mailbox_soft_limit =
      static_cast<std::uint64_t>(settings.number("system.mailbox-soft-limit"));
  if (!settings.is_default("system.default-supervisor")) {
    auto supervisor = std::make_shared<Supervisor>();
    supervisor->any_error(directive_of(settings.text("system.default-supervisor")));
    options.default_supervisor = std::move(supervisor);
  }
  options.dead_letters_kept = static_cast<std::size_t>(settings.number("system.dead-letters"));
  options.metrics = settings.flag("system.metrics");
  options.message_retention = settings.duration("system.message-retention");
  options.state.connections = static_cast<std::size_t>(settings.number("state.connections"));
  options.state.timeout = settings.duration("state.timeout");
  options.state.max_size = static_cast<std::size_t>(settings.number("state.max-size"));
  options.state.key_retention = settings.duration("state.key-retention");
  options.state.user_budget = static_cast<std::size_t>(settings.number("state.user-budget"));
  return options;
}

void tune_system(ActorSystem& system, const config::Settings& settings) {
  set_stall_warning(system, settings.duration("system.stall-warning"));
  set_mailbox_soft_limit(system,
                         static_cast<std::uint64_t>(settings.number("system.mailbox-soft-limit")));
}

Result<std::shared_ptr<telemetry::TraceExporter>> make_trace_exporter(
    const config::Settings& settings, const std::string& instance, const Logger& log) {
  if (settings.text("tracing.endpoint").empty()) return nullptr;
  GOAKT_TRY(telemetry::Collector collector,
            telemetry::Collector::parse(settings.text("tracing.endpoint")));
  const std::string& service = settings.text("tracing.service-name");
  telemetry::TraceExporter::Options options{
      .collector = std::move(collector),
      .tls = {.ca_file = settings.text("tracing.ca")},
      .resource = {{"service.name", service.empty() ? settings.text("system.name") : service},
                   {"service.instance.id", instance}},
      .log = log};
  for (auto& [name, value] : settings.map("tracing.headers"))
    options.headers.push_back({std::move(name), std::move(value)});
  auto exporter = std::make_shared<telemetry::TraceExporter>(std::move(options));
  exporter->set_sample_ratio(settings.real("tracing.sample-ratio"));
  return exporter;
}

std::shared_ptr<Extension> make_http_client(const config::Settings& settings) {
  return std::make_shared<http_client::Transfers>(http_client::TransferOptions{
      .ca_file = settings.text("http-client.ca"),
      .max_body = static_cast<std::size_t>(settings.number("http-client.max-body"))});
}

}  // namespace goakt::node
