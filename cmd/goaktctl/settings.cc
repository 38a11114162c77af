#include "settings.h"

#include "contexts.h"
#include "flag_rules.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"
#include "output/text.h"
#include "requests/query.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>

namespace goaktctl {

namespace {

std::vector<SettingRow> make_rows() {
  using enum SettingKind;
  return {
      {"--endpoint", "endpoints", "GOAKTCTL_ENDPOINTS", list, "",
       "address of the admin API: unix:///PATH, or http[s]://HOST[:PORT][/PATH]; repeatable "
       "or comma-separated, tried in order",
       "Connection", "", true},
      {"--endpoint-order", "endpoint-order", "", text, "given",
       "order in which endpoints are tried: given or random", "Connection", "given|random", true},
      {"--context", "context", "GOAKTCTL_CONTEXT", text, "",
       "context to use: a named set of connection settings", "Connection", "@context"},
      {"--config", "config", "GOAKTCTL_CONFIG", text, "", "path of the contexts file", "Connection",
       "@file"},
      {"--token", "token", "GOAKTCTL_TOKEN", text, "",
       "bearer token; visible to other users in the process list, prefer --token-file",
       "Connection", "", true},
      {"--token-file", "token-file", "GOAKTCTL_TOKEN_FILE", text, "",
       "file that contains the bearer token", "Connection", "@file", true},
      {"--tls", "tls", "GOAKTCTL_TLS", text, "",
       "directory from goaktd tls issue, in place of --cacert, --cert and --key", "Connection",
       "@directory", true},
      {"--cacert", "cacert", "GOAKTCTL_CACERT", text, "",
       "file with the CA certificates that verify the server (PEM)", "Connection", "@file", true},
      {"--cert", "cert", "GOAKTCTL_CERT", text, "", "file with the client certificate (PEM)",
       "Connection", "@file", true},
      {"--key", "key", "GOAKTCTL_KEY", text, "",
       "file with the key of the client certificate (PEM)", "Connection", "@file", true},
      {"--server-name", "server-name", "GOAKTCTL_SERVER_NAME", text, "",
       "host name expected in the server certificate", "Connection", "", true},
      {"--insecure-skip-verify", "insecure-skip-verify", "", toggle, "",
       "skip certificate verification (insecure)", "Connection", ""},
      {"--insecure-plain-http", "insecure-plain-http", "GOAKTCTL_INSECURE_PLAIN_HTTP", toggle, "",
       "send the token also to http:// endpoints on other machines (insecure)", "Connection", "",
       true},
      {"-n,--node", "node", "GOAKTCTL_NODE", text, "",
       "only this node; commands that merge the responses of nodes also take a comma-separated "
       "list, or all",
       "Connection", "@node", true},
      {"--dc", "dc", "GOAKTCTL_DC", text, "",
       "run the command in this datacenter: its name or id, or all for commands that only read",
       "Connection", "@dc", true},
      {"--timeout", "timeout", "GOAKTCTL_TIMEOUT", duration, "10s", "timeout of a single request",
       "Connection", "", true},
      {"--retries", "retries", "", number, "2",
       "maximum number of retries of a request that is safe to retry", "Connection", "", true},
      {"--request-id", "request-id", "", text, "",
       "request id to send, for finding the request in the audit log of the node", "Connection",
       ""},

      {"-o,--output", "output", "GOAKTCTL_OUTPUT", text, "table",
       "output format: table, wide, json, ndjson, yaml or name", "Output",
       "table|wide|json|ndjson|yaml|name", true},
      {"--jq", "jq", "", text, "", "filter the JSON output with a jq expression", "Output", ""},
      {"--require-match", "require-match", "", toggle, "", "exit with 3 if the result is empty",
       "Output", ""},
      {"--no-headers", "no-headers", "", toggle, "", "omit the header row of tables", "Output", ""},
      {"--no-trunc", "no-trunc", "", toggle, "", "never truncate or omit columns", "Output", ""},
      {"--columns", "columns", "", text, "",
       "columns to show, comma-separated: headers or JSON paths such as metrics.mailbox", "Output",
       ""},
      {"--color", "color", "", text, "auto", "use colors: auto, always or never", "Output",
       "auto|always|never"},
      {"-q,--quiet", "quiet", "", toggle, "", "suppress progress, hints and warnings", "Output",
       ""},
      {"-v", "verbose", "", count, "",
       "print requests to stderr; -vv adds headers, -vvv adds bodies", "Output", ""},

      {"--wait-timeout", "wait-timeout", "", duration, "10m",
       "maximum time to wait for an operation or a condition; 0 waits forever", "Execution", "",
       true},
      {"--detach", "detach", "", toggle, "",
       "start an operation without waiting for it and print its id", "Execution", ""},
      {"-y,--yes", "yes", "GOAKTCTL_YES", toggle, "", "answer yes to all confirmation prompts",
       "Execution", ""},
      {"--dry-run", "dry-run", "", toggle, "", "print what would be done without changing anything",
       "Execution", ""},
  };
}

const SettingRow* row_of(std::string_view key) {
  for (const SettingRow& row : setting_rows())
    if (row.key == key) return &row;
  return nullptr;
}

// These settings choose what a command acts on.
bool is_selector(std::string_view key) {
  return key == "endpoints" || key == "config" || key == "context" || key == "node" || key == "dc";
}

// "a|b|c" as "a, b, c".
std::string joined(std::string_view choices) {
  std::string text;
  for (const char c : choices) text += c == '|' ? std::string(", ") : std::string(1, c);
  return text;
}

std::string source_of(const SettingRow& row, Origin origin) {
  if (origin == Origin::environment) return row.variable;
  if (origin == Origin::context) return std::string("context key ") + row.key;
  const std::string flags = row.flags;
  return flags.substr(flags.rfind(',') + 1);
}

// Settings of a context that identify the user or establish trust in the server, and so belong to
// its endpoints.
constexpr std::string_view kCredentials[] = {
    "token", "token-file", "tls", "cert", "key", "server-name", "insecure-plain-http"};

bool contains_all(const std::vector<std::string>& all, const std::vector<std::string>& some) {
  return std::all_of(some.begin(), some.end(), [&all](const std::string& each) {
    return std::find(all.begin(), all.end(), each) != all.end();
  });
}

}  // namespace

const std::vector<SettingRow>& setting_rows() {
  static const std::vector<SettingRow> rows = make_rows();
  return rows;
}

const char* origin_word(Origin origin) {
  constexpr const char* kWords[] = {"default", "context", "environment", "flag"};
  return kWords[static_cast<std::size_t>(origin)];
}

std::optional<std::string> process_environment(const char* name) {
  const char* value = std::getenv(name);
  return value ? std::optional<std::string>(value) : std::nullopt;
}

std::optional<bool> parse_switch(std::string_view word) {
  const std::string lower = goakt::lower_case(word);
  if (lower == "true" || lower == "yes" || lower == "on" || lower == "1") return true;
  if (lower == "false" || lower == "no" || lower == "off" || lower == "0") return false;
  return std::nullopt;
}

std::optional<std::int64_t> parse_whole_number(std::string_view text) {
  std::int64_t number = 0;
  if (!std::ranges::all_of(text, goakt::is_digit) ||
      std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
    return std::nullopt;
  return number;
}

Settings Settings::resolve(const GivenFlags& given, const Environment& environment,
                           const Context* context) {
  Settings settings;
  for (const SettingRow& row : setting_rows()) {
    Setting setting;
    if (*row.default_value != '\0') setting.values = {row.default_value};
    if (context && row.in_context) {
      if (const auto it = context->values.find(row.key); it != context->values.end())
        setting = {it->second, Origin::context};
    }
    if (*row.variable != '\0') {
      // An empty selector is kept, so that error() reports it. But --context names the endpoints.
      const std::string_view key = row.key;
      const bool keeps_empty =
          is_selector(key) && !(key == "endpoints" && given.contains("context"));
      if (const auto value = environment(row.variable); value && (keeps_empty || !value->empty()))
        setting = {{*value}, Origin::environment};
    }
    if (const auto it = given.find(row.key); it != given.end())
      setting = {it->second, Origin::flag};
    for (std::string& value : setting.values) value = from_name_word(row.completes, value);
    settings.values_.emplace(row.key, std::move(setting));
  }
  if (context) settings.drop_credentials_of_other_endpoints(*context);
  return settings;
}

bool Settings::leaves(const Context& context) const {
  const Setting& used = at("endpoints");
  if (used.origin <= Origin::context) return false;
  const auto configured = context.values.find("endpoints");
  return configured == context.values.end() || !contains_all(configured->second, endpoints());
}

void Settings::drop_credentials_of_other_endpoints(const Context& context) {
  if (!leaves(context)) return;
  for (const std::string_view key : kCredentials) {
    const auto it = values_.find(key);
    if (it == values_.end() || it->second.origin != Origin::context) continue;
    it->second = {};
    dropped_.emplace_back(key);
  }
}

const Setting& Settings::at(std::string_view key) const {
  static const Setting none;
  const auto it = values_.find(key);
  return it == values_.end() ? none : it->second;
}

void Settings::clear(std::string_view key) {
  if (const auto it = values_.find(key); it != values_.end()) it->second = {};
}

std::string Settings::text(std::string_view key) const {
  const Setting& setting = at(key);
  return setting.values.empty() ? std::string() : setting.values.back();
}

std::vector<std::string> Settings::endpoints() const {
  const Setting& setting = at("endpoints");
  if (setting.origin == Origin::context) return setting.values;
  std::vector<std::string> urls;
  for (const std::string& list : setting.values)
    for (std::string& url : goakt::split_list(list)) urls.push_back(std::move(url));
  return urls;
}

bool Settings::on(std::string_view key) const {
  return parse_switch(text(key)).value_or(false);
}

std::int64_t Settings::number(std::string_view key) const {
  return parse_whole_number(text(key)).value_or(0);
}

std::chrono::milliseconds Settings::duration(std::string_view key) const {
  std::chrono::milliseconds time{0};
  goakt::parse_duration(text(key), time);
  return time;
}

std::optional<std::string> Settings::error() const {
  for (const auto& [key, setting] : values_) {
    const SettingRow& row = *row_of(key);
    for (const std::string& value : setting.values) {
      const std::string head = source_of(row, setting.origin) + ": \"" + printable(value) + "\" ";
      if (is_selector(key) && (value.empty() || lacks_name(row.completes, value)))
        return source_of(row, setting.origin) + " must not be empty";
      if (is_selector(key) && row.kind != SettingKind::list && value != setting.values.back())
        return source_of(row, setting.origin) + " has several values";
      if ((key == "endpoints" || key == "columns" || key == "node") && goakt::has_empty_item(value))
        return source_of(row, setting.origin) + " has an empty item";
      if (key == "request-id" &&
          std::ranges::any_of(value, [](char c) { return c < ' ' || c > '~'; }))
        return head + "must consist of printable ASCII characters";
      std::chrono::milliseconds time{0};
      if (row.kind == SettingKind::duration && !goakt::parse_duration(value, time))
        return head + "is not a duration (examples: 250ms, 5s, 2m, 1h30m)";
      if (key == "timeout" && time.count() == 0) return head + "must be at least 1ms";
      if (row.kind == SettingKind::number &&
          parse_whole_number(value).value_or(INT64_MAX) > 1'000'000)
        return head + "is not a whole number (0 to 1000000)";
      if (row.kind == SettingKind::toggle && !parse_switch(value))
        return head + "must be true or false";
      const std::string_view choices = row.completes;
      if (choices.find('|') != std::string_view::npos && key != "output") {
        const std::string padded = "|" + std::string(choices) + "|";
        if (value.find('|') != std::string::npos ||
            padded.find("|" + value + "|") == std::string::npos)
          return head + "must be one of " + joined(choices);
      }
    }
  }
  return std::nullopt;
}

}  // namespace goaktctl
