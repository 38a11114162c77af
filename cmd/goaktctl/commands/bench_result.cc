#include "commands/bench_result.h"

#include "output/text.h"

namespace goaktctl {

void print_bench_result(Session& session, const Json& result) {
  if (!session.out().is_plain_table()) {
    session.out().document(result);
    return;
  }
  const auto line = [&](const char* title, const std::string& text) {
    std::string head(title);
    head.resize(14, ' ');
    session.out().raw(head + text + "\n");
  };
  const auto number = [&](const char* path) {
    const auto value = result.number(path);
    return value ? short_number(*value) : "-";
  };
  const auto latency = [&](const char* path) {
    const auto nanos = result.number(path);
    return nanos ? fine_duration(*nanos / 1e9) : "-";
  };
  line("messages", number("messages") + " in " + number("seconds") + " s");
  line("rate", number("perSecond") + " msgs/s");
  if (result.find("latencyNanos"))
    line("latency", "p50 " + latency("latencyNanos.p50") + "  p90 " + latency("latencyNanos.p90") +
                        "  p99 " + latency("latencyNanos.p99") + "  p99.9 " +
                        latency("latencyNanos.p99_9") + "  max " + latency("latencyNanos.max"));
  line("cpu", number("cpuSeconds") + " s");
  if (result.find("environment")) line("environment", printable(result.text("environment")));
}

}  // namespace goaktctl
