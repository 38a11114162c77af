#include "goakt/node/internal/tracing_setup.h"

#include <utility>

namespace goakt::node {

Result<std::shared_ptr<observe::TraceExporter>> make_trace_exporter(
    const config::Settings& settings, const std::string& instance, const Logger& log) {
  if (settings.text("tracing.endpoint").empty()) return nullptr;
  GOAKT_TRY(observe::Collector collector,
            observe::Collector::parse(settings.text("tracing.endpoint")));
  const std::string& service = settings.text("tracing.service-name");
  observe::TraceExporter::Options options{
      .collector = std::move(collector),
      .tls = {.ca_file = settings.text("tracing.ca")},
      .resource = {{"service.name", service.empty() ? settings.text("system.name") : service},
                   {"service.instance.id", instance}},
      .log = log};
  for (auto& [name, value] : settings.map("tracing.headers"))
    options.headers.push_back({std::move(name), std::move(value)});
  auto exporter = std::make_shared<observe::TraceExporter>(std::move(options));
  exporter->set_sample_ratio(settings.real("tracing.sample-ratio"));
  return exporter;
}

}  // namespace goakt::node
