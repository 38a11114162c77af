#include "command.h"
#include "commands/secrets.h"
#include "exit_codes.h"
#include "goakt/base/build_id.h"
#include "goakt/base/formats/archive.h"
#include "output/terminal.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <memory>
#include <span>
#include <unistd.h>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;

// A file of the bundle and the request that returns its content.
struct BundlePart {
  const char* name;
  const char* target;
  bool lines = false;  // write a list as one object per line
  bool text = false;   // the response is not JSON
  bool log = false;    // omitted with --no-logs
  bool dated = false;  // limited by --since
};

constexpr BundlePart kBundleParts[] = {
    {"version.json", "/v1/version"},
    {"node.json", "/v1/nodes/self"},
    {"config.json", "/v1/nodes/self/config"},
    {"health.json", "/readyz?verbose=1"},
    {"partitions.json", "/v1/partitions"},
    {"discovery.json", "/v1/discovery"},
    {"kinds.json", "/v1/kinds"},
    {"tree.json", "/v1/tree?depth=3&maxChildren=100&system=true"},
    {"top.json", "/v1/top?rows=50&windowMs=500"},
    {"schedules.json", "/v1/schedules?limit=1000"},
    {"operations.json", "/v1/operations?limit=1000"},
    {"metrics.prom", "/metrics", false, true},
    {"events.ndjson", "/v1/events?limit=1000", true, false, false, true},
    {"deadletters.ndjson", "/v1/deadletters?limit=1000", true, false, false, true},
    {"log.ndjson", "/v1/logs?limit=1000", true, false, true, true},
    {"stacks.txt", "/v1/debug/stacks", false, true},
};

// Message bodies are removed, because they may contain confidential data.
std::string lines_of(Json list) {
  std::string text;
  for (Json& item : list["items"].items()) {
    item.erase("message");
    text += item.dump() + "\n";
  }
  return text;
}

// Returns true if the node does not have the feature. Such parts are omitted from the bundle. A
// part of another node that cannot be fetched through this one is missing, though.
bool is_expected(const goakt::admin::CallFailure& failure) {
  if (failure.code == "peer-unsupported") return false;
  return failure.exit == Exit::unsupported || failure.exit == Exit::not_found;
}

// Measures the connection from the client's side: response times and the local clock.
Json connection_report(Session& session) {
  Json report = {{"client", GOAKTCTL_VERSION},
                 {"buildId", GOAKT_BUILD_ID},
                 {"endpoint", session.client().endpoint().to_string()}};
  Json times = Json::array();
  for (int i = 0; i < 5; ++i) {
    const auto begin = Clock::now();
    const auto answer = session.client().get("/v1/version");
    times.push_back(std::chrono::duration<double, std::milli>(Clock::now() - begin).count());
    if (!answer) report["failure"] = answer.error().detail;
  }
  report["latencyMs"] = std::move(times);
  report["time"] = format_time(std::chrono::system_clock::now());
  return report;
}

struct DebugOptions {
  std::string file;
  std::string since;
  std::vector<std::string> nodes;
  bool no_logs = false;
};

// Returns the names of the nodes that the user chose; nothing, and the exit code, if a request
// failed.
std::optional<std::vector<std::string>> nodes_of(Session& session, const DebugOptions& o,
                                                 int& exit) {
  std::vector<std::string> wanted = o.nodes;
  if (wanted.empty()) wanted.emplace_back("self");
  std::vector<std::string> ids;
  for (const std::string& id : wanted) {
    const bool all = id == "all";
    const auto answer = session.get(all ? "/v1/nodes" : item_target("/v1/nodes", id), exit);
    if (!answer) return std::nullopt;
    if (!all) ids.push_back(answer->text("name"));
    for (const Json& node : answer->items("items")) ids.push_back(node.text("name"));
  }
  return ids;
}

std::string part_target(const BundlePart& part, const DebugOptions& o, const std::string& node) {
  std::string target = part.target;
  constexpr std::string_view kNodePath = "/v1/nodes/self";
  if (target.starts_with(kNodePath))
    return item_target("/v1/nodes", node, std::string_view(target).substr(kNodePath.size()));
  Query query(std::move(target));
  if (part.dated) query.add("since", o.since);
  return query.add("node", node).target();
}

// Adds all files of a node. Returns false if some could not be fetched.
bool add_node(Session& session, const DebugOptions& o, const std::string& node,
              std::vector<goakt::ArchiveFile>& files, Json& manifest, StatusLine& status) {
  bool is_complete = true;
  for (const BundlePart& part : kBundleParts) {
    if (part.log && o.no_logs) continue;
    const std::string name = "nodes/" + node + "/" + part.name;
    status.show("fetching " + name);
    auto answer = session.client().get(part_target(part, o, node));
    // The report of a failing health check has the status 503.
    if (!answer && Json::parse(answer.error().body).value_or(Json()).find("checks"))
      answer = goakt::admin::Answer{answer.error().status, answer.error().body, {}, {}};
    if (!answer) {
      is_complete = is_complete && is_expected(answer.error());
      manifest["failures"].push_back(
          {{"file", name}, {"code", answer.error().code}, {"detail", answer.error().detail}});
      if (answer.error().code == "node-failed") {
        status.clear();
        session.info(printable(answer.error().detail));
        break;
      }
      continue;
    }
    std::string bytes = answer->body;
    if (!part.text) {
      if (auto document = Json::parse(answer->body)) {
        mask_secrets(*document);
        bytes = part.lines ? lines_of(*std::move(document)) : document->dump(2) + "\n";
      }
    }
    files.push_back({name, std::move(bytes)});
    manifest["files"].push_back(name);
  }
  return is_complete;
}

// Returns the reason if the archive cannot be written, otherwise an empty text.
std::string write_archive(const std::string& path, std::span<const goakt::ArchiveFile> files) {
  const auto archive = goakt::make_archive(files);
  if (!archive) return archive.error();
  // The archive contains the log and the configuration, so others must not read it.
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0) return std::strerror(errno);
  std::string error;
  for (std::string_view rest = *archive; !rest.empty() && error.empty();) {
    if (const ssize_t written = ::write(file, rest.data(), rest.size()); written >= 0)
      rest.remove_prefix(static_cast<std::size_t>(written));
    else if (errno != EINTR)
      error = std::strerror(errno);
  }
  if (::close(file) != 0 && error.empty()) error = std::strerror(errno);
  return error;
}

int write_bundle(Session& session, const DebugOptions& o) {
  Query checked("");
  if (const auto exit = add_since(session, checked, o.since)) return *exit;
  const std::string now = format_time(std::chrono::system_clock::now());
  std::string stamp = now.substr(0, 19);
  std::erase_if(stamp, [](char c) { return c == ':' || c == '-'; });
  const std::string path = o.file.empty() ? "goakt-debug-" + stamp + ".tar.zst" : o.file;
  if (const auto planned = session.print_plan("debug.bundle", path, "would write " + path))
    return *planned;
  if (::access(path.c_str(), F_OK) == 0)
    if (const auto exit = session.confirm("Replace " + path, path)) return *exit;
  int exit = Exit::ok;
  const auto version = session.get("/v1/version", exit);
  if (!version) return exit;
  const auto nodes = nodes_of(session, o, exit);
  if (!nodes) return exit;
  std::vector<goakt::ArchiveFile> files;
  Json manifest = {{"kind", "DebugBundle"},    {"time", now},     {"client", GOAKTCTL_VERSION},
                   {"node", *version},         {"nodes", *nodes}, {"files", Json::array()},
                   {"failures", Json::array()}};
  StatusLine status(session.shows_progress());
  std::string incomplete;
  for (const std::string& node : *nodes)
    if (!add_node(session, o, node, files, manifest, status))
      incomplete += (incomplete.empty() ? "" : ", ") + printable(node);
  files.push_back({"doctor.json", connection_report(session).dump(2) + "\n"});
  files.push_back({"manifest.json", manifest.dump(2) + "\n"});
  status.clear();
  if (const std::string error = write_archive(path, files); !error.empty())
    return session.fail(Exit::failed, "failed", path + ": " + error);
  manifest["path"] = path;
  if (session.out().is_plain_table())
    session.out().verbatim(path + "\n");
  else
    session.out().document(manifest);
  if (incomplete.empty()) return Exit::ok;
  session.info("parts of " + incomplete +
               " could not be fetched; see manifest.json in the archive");
  return Exit::partial;
}

}  // namespace

std::vector<Command> debug_commands() {
  auto o = std::make_shared<DebugOptions>();
  return {
      {
          .noun = "debug",
          .verb = "bundle",
          .summary = "Collect diagnostic information in a .tar.zst archive; secrets are masked",
          .http = "GET of config, tree, top, metrics, events, dead letters, logs, stacks",
          .examples = {"goaktctl debug bundle",
                       "goaktctl debug bundle -f /tmp/node.tar.zst --no-logs",
                       "goaktctl debug bundle --node all --since 1h"},
          .flags =
              {{"-f,--file", &o->file, "path of the archive (default: goakt-debug-TIME.tar.zst)",
                false, "@file"},
               {"--since", &o->since,
                "only events, dead letters and log lines since this time: a duration such as 1h, "
                "or an RFC 3339 timestamp"},
               {"--no-logs", &o->no_logs, "omit the log"}},
          .nodes = several_nodes(o->nodes, DefaultNodes::endpoint),
          .run = [o](Session& session) -> int { return write_bundle(session, *o); },
          .exits = {Exit::partial},
          .writes_file = true,
          .prints = Prints::document,
          .only_observes = true,
      },
      {
          .noun = "debug",
          .verb = "stacks",
          .summary = "Print the stack traces of all threads of the node",
          .http = "GET /v1/debug/stacks",
          .examples = {"goaktctl debug stacks"},
          .run = [](Session& session) -> int {
            const auto answer = session.client().get(session.with_node("/v1/debug/stacks"));
            if (!answer) return session.report(answer.error());
            if (session.out().is_table())
              session.out().raw(answer->body);
            else
              session.out().document({{"stacks", answer->body}});
            return Exit::ok;
          },
          .exits = {Exit::unsupported},
          .prints = Prints::document,
      }};
}

}  // namespace goaktctl
