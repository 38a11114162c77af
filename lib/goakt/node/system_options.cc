#include "goakt/node/system_options.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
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
  constexpr int kEvictedPercentage = 10;
  const std::string& policy = settings.get(config::kSystemEvictionPolicy);
  if (policy == "off") return {};
  const EvictionPolicy chosen = policy == "lru"   ? EvictionPolicy::lru
                                : policy == "lfu" ? EvictionPolicy::lfu
                                                  : EvictionPolicy::mru;
  GOAKT_TRY(
      options.eviction,
      EvictionStrategy::create(static_cast<std::size_t>(settings.get(config::kSystemEvictionLimit)),
                               chosen, kEvictedPercentage));
  return {};
}

}  // namespace

Result<std::map<std::string, std::size_t>> dispatchers_of(const config::Settings& settings) {
  constexpr std::size_t kMaxThreads = 4'096;
  std::map<std::string, std::size_t> dispatchers;
  for (const auto& [name, text] : settings.get(config::kSystemDispatchers)) {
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
  options.workers = static_cast<std::size_t>(settings.get(config::kSystemDispatcherWorkers));
  options.blocking_threads = static_cast<std::size_t>(settings.get(config::kSystemBlockingThreads));
  options.ask_timeout = settings.get(config::kSystemAskTimeout);
  options.shutdown_timeout = settings.get(config::kSystemShutdownTimeout);
  options.passivation_timeout = settings.get(config::kSystemPassivationTimeout);
  options.actor_init_timeout = settings.get(config::kSystemActorInitTimeout);
  options.actor_init_max_retries =
      static_cast<int>(settings.get(config::kSystemActorInitMaxRetries));
  options.stall_warning = settings.get(config::kSystemStallWarning);
  options.stall_timeout = settings.get(config::kSystemStallTimeout);
  options.wait_warning = settings.get(config::kSystemWaitWarning);
  options.memory.limit = static_cast<std::uint64_t>(settings.get(config::kSystemMemoryLimit));
  options.memory.evict_percent = static_cast<int>(settings.get(config::kSystemMemoryEvictPercent));
  options.memory.refuse_percent =
      static_cast<int>(settings.get(config::kSystemMemoryRefusePercent));
  options.mailbox_soft_limit =
      static_cast<std::uint64_t>(settings.get(config::kSystemMailboxSoftLimit));
  if (!config::is_auto(settings, config::kSystemDefaultSupervisor)) {
    auto supervisor = std::make_shared<Supervisor>();
    supervisor->any_error(directive_of(settings.get(config::kSystemDefaultSupervisor)));
    options.default_supervisor = std::move(supervisor);
  }
  options.dead_letters_kept = static_cast<std::size_t>(settings.get(config::kSystemDeadLetters));
  options.metrics = settings.get(config::kSystemMetrics);
  options.state.connections = static_cast<std::size_t>(settings.get(config::kStateConnections));
  options.state.timeout = settings.get(config::kStateTimeout);
  options.state.max_size = static_cast<std::size_t>(settings.get(config::kStateMaxSize));
  options.state.key_retention = settings.get(config::kStateKeyRetention);
  options.state.user_budget = static_cast<std::size_t>(settings.get(config::kStateUserBudget));
  return options;
}

void tune_system(ActorSystem& system, const config::Settings& settings) {
  set_stall_warning(system, settings.get(config::kSystemStallWarning));
  set_mailbox_soft_limit(system,
                         static_cast<std::uint64_t>(settings.get(config::kSystemMailboxSoftLimit)));
}

Result<std::shared_ptr<telemetry::TraceExporter>> make_trace_exporter(
    const config::Settings& settings, const std::string& instance, const Logger& log) {
  if (settings.get(config::kTracingEndpoint).empty()) return nullptr;
  GOAKT_TRY(http::Address collector,
            telemetry::parse_collector_url(settings.get(config::kTracingEndpoint)));
  GOAKT_TRY(http::Proxy proxy, http::Proxy::parse(settings.get(config::kHttpClientProxy)));
  const std::string& service = settings.get(config::kTracingServiceName);
  telemetry::TraceExporter::Options options{
      .collector = std::move(collector),
      .tls = {.ca_file = settings.get(config::kHttpClientCa)},
      .proxy = std::move(proxy),
      .resource = {{"service.name", service.empty() ? settings.get(config::kSystemName) : service},
                   {"service.instance.id", instance}},
      .log = log};
  for (auto& [name, value] : settings.get(config::kTracingHeaders))
    options.headers.push_back({std::move(name), std::move(value)});
  auto exporter = std::make_shared<telemetry::TraceExporter>(std::move(options));
  exporter->set_sample_ratio(settings.get(config::kTracingSampleRatio));
  return exporter;
}

Result<std::shared_ptr<Extension>> make_http_client(const config::Settings& settings) {
  GOAKT_TRY(http::Proxy proxy, http::Proxy::parse(settings.get(config::kHttpClientProxy)));
  return std::make_shared<http_client::Transfers>(http_client::TransferOptions{
      .ca_file = settings.get(config::kHttpClientCa),
      .max_body = static_cast<std::size_t>(settings.get(config::kHttpClientMaxBody)),
      .proxy = std::move(proxy)});
}

}  // namespace goakt::node
