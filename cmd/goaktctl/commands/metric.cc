#include "command.h"
#include "exit_codes.h"
#include "requests/metric_text.h"
#include "requests/watch.h"
#include "session.h"

#include <algorithm>
#include <map>
#include <memory>
#include <thread>

namespace goaktctl {

namespace {

struct MetricOptions {
  std::vector<std::string> names;
  bool rate = false;
  bool raw = false;
  bool watch = false;
  std::chrono::milliseconds interval{2'000};
};

// Returns the metrics in the Prometheus text format.
std::optional<std::string> fetch_metrics(Session& session, int& exit) {
  auto answer = session.client().get(session.with_node("/metrics"));
  if (answer) return std::move(answer->body);
  exit = session.report(answer.error());
  return std::nullopt;
}

std::optional<std::vector<Json>> fetch_samples(Session& session, const MetricOptions& o,
                                               int& exit) {
  const auto text = fetch_metrics(session, exit);
  if (!text) return std::nullopt;
  std::vector<Json> samples = read_metrics(*text);
  std::erase_if(samples, [&](const Json& sample) {
    const std::string name = sample.text("name");
    return !o.names.empty() && std::none_of(o.names.begin(), o.names.end(), [&](const auto& part) {
      return name.find(part) != std::string::npos;
    });
  });
  return samples;
}

std::string identity_of(const Json& sample) {
  return sample.text("name") + "{" + sample.text("labelText") + "}";
}

// Takes two samples and returns the rates of all counters.
std::optional<std::vector<Json>> fetch_rates(Session& session, const MetricOptions& o, int& exit) {
  const auto begin = std::chrono::steady_clock::now();
  const auto before = fetch_samples(session, o, exit);
  if (!before) return std::nullopt;
  std::this_thread::sleep_for(o.interval);
  auto after = fetch_samples(session, o, exit);
  if (!after) return std::nullopt;
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  std::map<std::string, double> old_values;
  for (const Json& sample : *before)
    if (const auto value = sample.number("value")) old_values[identity_of(sample)] = *value;
  std::vector<Json> rates;
  for (Json& sample : *after) {
    const auto old = old_values.find(identity_of(sample));
    const auto value = sample.number("value");
    if (sample.text("type") == "gauge" || old == old_values.end() || !value) continue;
    sample["value"] = (*value - old->second) / seconds;
    sample["type"] = "per second";
    rates.push_back(std::move(sample));
  }
  return rates;
}

int print_metrics(Session& session, const MetricOptions& o) {
  int exit = Exit::ok;
  if (o.raw) {
    if (const auto text = fetch_metrics(session, exit)) session.out().verbatim(*text);
    return exit;
  }
  const Schema& schema = schema_of("metric");
  if (o.watch) {
    return watch_list(session, schema, o.interval, [&](int& code) {
      return o.rate ? fetch_rates(session, o, code) : fetch_samples(session, o, code);
    });
  }
  const auto list = o.rate ? fetch_rates(session, o, exit) : fetch_samples(session, o, exit);
  if (list) session.out().list(schema, *list);
  return exit;
}

}  // namespace

std::vector<Command> metric_commands() {
  auto o = std::make_shared<MetricOptions>();
  return {{
      .noun = "metrics",
      .summary = "Show the metrics of a node",
      .http = "GET /metrics",
      .examples = {"goaktctl metrics", "goaktctl metrics goakt_actors",
                   "goaktctl metrics messages --per-second", "goaktctl metrics --prometheus"},
      .flags = {{"NAME", &o->names, "only metrics whose name contains one of these texts", false,
                 "@metric"},
                {"--per-second", &o->rate,
                 "show the rate of counters per second, measured over --interval"},
                Flag{"--prometheus", &o->raw, "print the Prometheus text format unchanged"}
                    .excluding({"NAME", "--per-second", "--watch"}),
                {"-w,--watch", &o->watch, "refresh until interrupted"},
                Flag{"--interval", &o->interval,
                     "refresh interval of --watch, measuring time of --per-second"}
                    .needing({"--watch", "--per-second"})},
      .run = [o](Session& session) -> int { return print_metrics(session, *o); },
      .adjust =
          [o](Uses& uses) {
            if (o->raw) uses.prints = Prints::text;
          },
  }};
}

}  // namespace goaktctl
