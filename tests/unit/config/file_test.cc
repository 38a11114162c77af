#include "goakt/config/file.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/documents.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/reload.h"
#include "goakt/config/remoting.h"
#include "goakt/config/settings.h"
#include "goakt/config/topology.h"
#include "tests/paths.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>
#include <unistd.h>

namespace file_test {

using namespace goakt;
using namespace goakt::config;
using namespace std::chrono_literals;

namespace {

class Folder {
 public:
  Folder() {
    std::string name = (std::filesystem::temp_directory_path() / "goakt-config-XXXXXX").string();
    path_ = ::mkdtemp(name.data());
  }

  ~Folder() { std::filesystem::remove_all(path_); }

  std::string write(const std::string& name, const std::string& content) const {
    const auto path = path_ / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << content;
    return path.string();
  }

  std::string path() const { return path_.string(); }

 private:
  std::filesystem::path path_;
};

Environment with(std::map<std::string, std::string> variables) {
  return [variables](const std::string& name) -> std::optional<std::string> {
    const auto it = variables.find(name);
    return it == variables.end() ? std::nullopt : std::optional<std::string>(it->second);
  };
}

std::string problems_of(const Sources& sources) {
  const auto settings = Settings::load(sources);
  return settings ? std::string("none") : settings.error().message();
}

bool has(const std::string& text, const std::string& part) {
  CAPTURE(text);
  CAPTURE(part);
  const bool found = text.find(part) != std::string::npos;
  CHECK(found);
  return found;
}

}  // namespace

TEST_CASE("a file contains values of all types, and later files override single keys") {
  const Folder folder;
  const std::string main = folder.write("goaktd.toml", R"([system]
name = "shop"
ask-timeout = "250ms"
shutdown-timeout = 90
[system.eviction]
limit = 7
[remoting]
max-frame-size = "64KiB"
[admin]
names = ["a.example", "b.example"]
[log]
levels = {admin = "debug", actor = "warn"}
[tracing]
sample-ratio = 0.25
[etcd]
username = "shop"
)");
  folder.write("conf.d/20-b.toml", "[system]\nname = \"third\"\n");
  folder.write("conf.d/10-a.toml", "[system]\nname = \"second\"\n[admin]\nnames = []\n");
  folder.write("conf.d/readme.txt", "no file of ours");
  const auto files = find_files(main, with({}), "/nowhere");
  REQUIRE(files.size() == 3);
  auto settings = Settings::load(Sources{.environment = with({}), .files = {main}});
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "shop");
  CHECK(settings->origin(kSystemName) == Origin::file);
  CHECK(settings->location(kSystemName) == main + ":2:1");
  CHECK(settings->get(kSystemAskTimeout) == 250ms);
  CHECK(settings->get(kSystemShutdownTimeout) == 90s);
  CHECK(settings->get(kSystemEvictionLimit) == 7);
  CHECK(settings->get(kRemotingMaxFrameSize) == 65536);
  CHECK(settings->get(kAdminNames) == std::vector<std::string>{"a.example", "b.example"});
  CHECK(settings->get(kLogLevels) ==
        std::vector<std::pair<std::string, std::string>>{{"actor", "warn"}, {"admin", "debug"}});
  CHECK(settings->get(kTracingSampleRatio) == doctest::Approx(0.25));
  CHECK(settings->get(kEtcdUsername) == "shop");
  settings = Settings::load(Sources{.flags = {{"system.name", "flagged"}},
                                    .environment = with({{"GOAKTD_SYSTEM_ASK_TIMEOUT", "1s"}}),
                                    .files = files});
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "flagged");
  CHECK(settings->get(kSystemAskTimeout) == 1s);
  CHECK(settings->get(kAdminNames).empty());
  settings = Settings::load(Sources{.environment = with({}), .files = files});
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "third");
}

TEST_CASE("a JSON file with the same keys has the same effect") {
  const Folder folder;
  const std::string path = folder.write(
      "node.json",
      R"({"system": {"name": "j", "relocation": false}, "log": {"levels": {"a": "warn"}},
                       "plugins": {"load": ["x", "y"]}})");
  const auto settings = Settings::load(Sources{.environment = with({}), .files = {path}});
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "j");
  CHECK(!settings->get(kSystemRelocation));
  CHECK(settings->get(kPluginsLoad) == std::vector<std::string>{"x", "y"});
  CHECK(settings->text(kLogLevels) == "a=warn");
}

TEST_CASE("all errors in files are reported together, with line, column and the nearest key") {
  const Folder folder;
  const std::string path = folder.write("bad.toml", R"([system]
nmae = "x"
blocking-threads = "many"
ask-timeout = [1, 2
]
[admin]
"tls.cert" = "x"
[log]
level = "inf"
level2 = 2
)");
  const std::string text = problems_of({.environment = with({}), .files = {path}});
  has(text, path + ":2:1: unknown setting system.nmae; did you mean system.name?");
  has(text, path + ":3:1: system.blocking-threads: \"many\" must be a whole number from 1 to");
  has(text, path + ":4:1: system.ask-timeout must be a single value, not a list");
  has(text, path + ":7:1: admin.tls.cert must not be quoted");
  has(text, path + ":9:1: log.level: \"inf\" must be one of");
  has(text, "did you mean info?");
  has(text, path + ":10:1: unknown setting log.level2; did you mean log.level?");
  has(problems_of({.files = {folder.write("syntax.toml", "[system\nname = 1\n")}}),
      "syntax.toml:1:");
  has(problems_of({.files = {folder.write("twice.toml", "[log]\nlevel='info'\nlevel='warn'\n")}}),
      "twice.toml:3:");
  has(problems_of({.files = {folder.write("syntax.json", "{\"a\": }")}}), "syntax.json: ");
  has(problems_of({.files = {folder.write("deep.json", std::string(100000, '['))}}),
      "nested deeper than 500 levels");
  has(problems_of({.files = {folder.path() + "/none.toml"}}), "cannot read");
  has(problems_of({.files = {folder.path()}}), "Is a directory");
}

TEST_CASE("an unknown key in a file is a warning in permissive mode") {
  const Folder folder;
  const auto settings = Settings::load(
      Sources{.files = {folder.write("new.toml", "[system]\nfuture = 1\n")}, .permissive = true});
  REQUIRE(settings);
  REQUIRE(settings->warnings().size() == 1);
  has(settings->warnings().front().text, "unknown setting system.future");
}

TEST_CASE("strings in files may refer to variables, and it is an error if one is not set") {
  const Folder folder;
  const std::string path = folder.write("v.toml", R"([system]
name = "${WHO}-${WHERE:-here}"
[datacenter]
region = "$$ 5 ${EMPTY:-filled} $x"
zone = "${MISSING}"
name = "${open"
)");
  const auto environment = with({{"WHO", "me"}, {"EMPTY", ""}});
  const std::string text = problems_of({.environment = environment, .files = {path}});
  has(text, ":5:1: datacenter.zone refers to the variable MISSING, which is not set");
  has(text, ":6:1: datacenter.name has ${ without }");
  const auto settings = Settings::load(
      Sources{.environment = with({{"WHO", "me"}, {"EMPTY", ""}, {"MISSING", "z"}, {"open", "n"}}),
              .files = {folder.write("w.toml", R"([system]
name = "${WHO}-${WHERE:-here}"
[datacenter]
region = "$$ 5 ${EMPTY:-filled} $x"
)")}});
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "me-here");
  CHECK(settings->get(kDatacenterRegion) == "$ 5 filled $x");
}

TEST_CASE("a variable may name a file with the value, but not if the value itself is set") {
  const Folder folder;
  const std::string path = folder.write("secret", "s3cret\n");
  const std::map<std::string, std::string> one = {{"GOAKTD_DISCOVERY_CONSUL_TOKEN_FILE", path}};
  const auto settings = Settings::load(Sources{.environment = with(one)});
  REQUIRE(settings);
  CHECK(settings->get(kDiscoveryConsulToken) == "s3cret");
  auto two = one;
  two["GOAKTD_DISCOVERY_CONSUL_TOKEN"] = "other";
  has(problems_of({.environment = with(two)}), "set only one of them");
  has(problems_of({.environment = with({{"GOAKTD_LOG_LEVEL_FILE", folder.path() + "/none"}})}),
      "GOAKTD_LOG_LEVEL_FILE: cannot read");
}

TEST_CASE("an unknown variable is a warning, unless Kubernetes has set it for a service") {
  const auto settings = Settings::load(
      Sources{.environment = with({}),
              .variables = {"GOAKTD_NO_SUCH_THING", "GOAKTD_SERVICE_HOST", "GOAKTD_PORT",
                            "GOAKTD_API_SERVICE_HOST", "GOAKTD_API_PORT_80_TCP_ADDR",
                            "GOAKTD_CONFIG", "HOME"}});
  REQUIRE(settings);
  REQUIRE(settings->warnings().size() == 1);
  CHECK(settings->warnings().front().location == "GOAKTD_NO_SUCH_THING");
}

TEST_CASE("a misspelt variable is an error, unless unknown settings are permitted") {
  for (const std::string suffix : {"", "_FILE"}) {
    Sources sources{.environment = with({}), .variables = {"GOAKTD_STATE_POSTGRES_ULR" + suffix}};
    has(problems_of(sources), "did you mean GOAKTD_STATE_POSTGRES_URL" + suffix + "?");
    sources.permissive = true;
    CHECK(Settings::load(sources).has_value());
  }
}

TEST_CASE("credentials reach another machine in plain text only if its address says so") {
  const auto errors_of = [](const char* key, const std::string& servers, const char* secret) {
    return problems_of({.flags = {{"cluster.enabled", "true"}, {key, servers}, {secret, "s3cret"}},
                        .environment = with({})});
  };
  const auto check = [&](const char* key, const char* secret, const std::string& plain) {
    has(errors_of(key, "127.0.0.1:1,server.example:1", secret),
        "or " + plain + " to send everything in plain text");
    CHECK(errors_of(key, "127.0.0.1:1," + plain + "server.example:1", secret) == "none");
    CHECK(errors_of(key, "server.example:1", "node.name") == "none");
  };
  check("etcd.endpoints", "etcd.password", "http://");
  check("discovery.consul.address", "discovery.consul.token", "http://");
  check("nats.servers", "nats.password", "nats://");
  check("nats.servers", "nats.token", "nats://");
  has(errors_of("discovery.etcd.connection",
                R"({"endpoints":["server.example:1"],"username":"u","password":"p"})", "node.name"),
      "needs a scheme");
}

TEST_CASE("combinations of values that are invalid are reported with their location") {
  const auto errors_of = [](Settings::KeyValues flags) {
    return problems_of({.flags = std::move(flags), .environment = with({})});
  };
  has(errors_of({{"cluster.enabled", "true"}, {"remoting.enabled", "false"}}),
      "--cluster.enabled: requires remoting.enabled = true");
  has(errors_of({{"remoting.bind", "10.0.0.1"}}),
      "--remoting.bind: 10.0.0.1 is reachable from other machines, which requires tls.cert");
  has(errors_of({{"cluster.enabled", "true"}, {"remoting.bind", "0.0.0.0"}}),
      "set remoting.insecure = true");
  CHECK(errors_of({{"remoting.bind", "10.0.0.1"}, {"remoting.insecure", "true"}}) == "none");
  CHECK(errors_of({{"remoting.bind", "10.0.0.1"}, {"remoting.enabled", "false"}}) == "none");
  CHECK(errors_of({{"remoting.bind", "127.0.0.2"}}) == "none");
  has(errors_of({{"cluster.peers-port", "3322"}}), "3322 is also the value of cluster.peers-port");
  has(errors_of({{"cluster.write-quorum", "4"}}), "4 exceeds cluster.replica-count, which is 3");
  has(errors_of({{"tls.ca", "/dev/null"}}), "requires tls.cert");
  has(errors_of({{"remoting.bind", ""}}), "must be an IP address");
  CHECK(errors_of({{"remoting.advertise", ""}}) == "none");
  has(errors_of({{"remoting.bind", "[::1]"}}), "must be an IP address without brackets");
  has(errors_of({{"remoting.bind", "fe80::1"}}), "is a link-local or IPv4-mapped address");
  has(errors_of({{"remoting.bind", "::ffff:127.0.0.1"}}), "is a link-local or IPv4-mapped address");
  CHECK(errors_of({{"remoting.bind", "::1"}}) == "none");
  has(errors_of({{"datacenter.enabled", "true"}, {"cluster.enabled", "true"}}),
      "requires datacenter.name");
  const auto as_member = [&](const char* key, const char* value) {
    return errors_of({{"cluster.enabled", "true"}, {key, value}});
  };
  has(as_member("discovery.providers", "dns"), "\"dns\" requires discovery.dns.domain");
  for (const auto* host : {"10.0.0.1", "10.0.0.1:0", "10.0.0.1:70000", ":3322"})
    has(as_member("discovery.static.hosts", host), "must be a host with a port");
  CHECK(as_member("discovery.static.hosts", "10.0.0.1:3322,[fd00::1]:3322,node-1:3322") == "none");
  has(errors_of({{"log.levels", "admin=loud"}}), "\"loud\" of admin must be one of");
  has(errors_of({{"admin.tls.cert", "/dev/null"}}), "requires admin.tls.key");
  has(errors_of({{"admin.token-file", "/nowhere/tokens"}}), "cannot read");
  CHECK(errors_of({{"remoting.port", "0"}, {"remoting.enabled", "auto"}}) == "none");
}

TEST_CASE("remoting is off on a standalone node unless something about it has been configured") {
  const auto is_enabled = [](Settings::KeyValues flags) {
    const auto settings = Settings::load(Sources{.flags = std::move(flags), .check_files = false});
    REQUIRE(settings);
    return is_remoting_enabled(*settings);
  };
  CHECK_FALSE(is_enabled({}));
  CHECK_FALSE(is_enabled({{"remoting.enabled", "auto"}}));
  CHECK_FALSE(is_enabled({{"admin.tls.cert", "c"}, {"admin.tls.key", "k"}}));
  CHECK_FALSE(is_enabled({{"remoting.port", "0"}, {"remoting.enabled", "false"}}));
  CHECK(is_enabled({{"remoting.enabled", "true"}}));
  CHECK(is_enabled({{"remoting.port", "50052"}}));  // also if it is the default
  CHECK(is_enabled({{"tls.cert", "c"}, {"tls.key", "k"}, {"tls.ca", "a"}}));
  CHECK(is_enabled({{"cluster.enabled", "true"}}));
}

TEST_CASE("settings without effect are reported, with and without a cluster") {
  const auto warnings = [](Settings::KeyValues flags) {
    const auto settings =
        Settings::load(Sources{.flags = std::move(flags), .environment = with({})});
    REQUIRE(settings);
    std::string all;
    for (const auto& warning : settings->warnings())
      all += warning.location + ": " + warning.text + "\n";
    return all;
  };
  has(warnings({{"cluster.peers-port", "3420"}}), "has no effect unless cluster.enabled is true");
  CHECK(warnings({{"cluster.enabled", "true"}, {"cluster.peers-port", "3420"}}).empty());
  has(warnings({{"cluster.enabled", "true"},
                {"cluster.store", "etcd"},
                {"cluster.split-brain.timeout", "3s"}}),
      "--cluster.split-brain.timeout: has no effect unless cluster.store is");
}

TEST_CASE("nodes that accept clients without a certificate are reported") {
  const auto warns = [](const char* bind) {
    const std::string file = "/dev/null";
    const auto settings = Settings::load(Sources{.flags = {{"remoting.bind", bind},
                                                           {"tls.ca", file},
                                                           {"tls.cert", file},
                                                           {"tls.key", file},
                                                           {"tls.client-auth", "false"}},
                                                 .environment = with({})});
    REQUIRE(settings);
    return std::any_of(settings->warnings().begin(), settings->warnings().end(),
                       [](const auto& warning) { return warning.location == "--tls.client-auth"; });
  };
  CHECK(warns("10.0.0.1"));
  CHECK_FALSE(warns("127.0.0.1"));
}

TEST_CASE("secrets are neither printed nor repeated in errors") {
  const auto settings = Settings::load(Sources{.flags = {{"etcd.password", "s3cret"}}});
  REQUIRE(settings);
  CHECK(settings_as_toml(*settings).find("s3cret") == std::string::npos);
  CHECK(settings_as_json(*settings).find("s3cret") == std::string::npos);
  const std::string bad("s3cret\0x", 8);
  CHECK(problems_of({.flags = {{"etcd.password", bad}}}).find("s3cret") == std::string::npos);
}

TEST_CASE("printed settings can be read back, and so can the defaults without comment signs") {
  const Folder folder;
  const auto settings =
      Settings::load(Sources{.flags = {{"datacenter.region", "a \"quoted\" ${x} $$ \\ line\nend"},
                                       {"admin.names", "a,b"},
                                       {"log.levels", "admin=warn,odd.name=info"}}});
  REQUIRE(settings);
  const std::string shown = folder.write("shown.toml", settings_as_toml(*settings));
  const auto again = Settings::load(Sources{.files = {shown}, .check_files = false});
  if (!again) FAIL(again.error().message());
  for (const Key& key : keys()) {
    CAPTURE(key.name);
    CHECK(again->text(key) == settings->text(key));
  }
  std::string defaults;
  std::istringstream lines(defaults_as_toml());
  for (std::string line; std::getline(lines, line);)
    defaults += (line.starts_with("# ") && line.find(" = ") != std::string::npos &&
                         line.find(' ', 2) == line.find(" = ")
                     ? line.substr(2)
                     : line) +
                "\n";
  const auto plain = Settings::load(Sources{.files = {folder.write("defaults.toml", defaults)}});
  if (!plain) FAIL(plain.error().message());
  for (const Key& key : keys()) {
    CAPTURE(key.name);
    CHECK(plain->origin(key) == Origin::file);
    CHECK(plain->text(key) == std::string(key.default_value));
  }
}

TEST_CASE("printed settings lead to the same values, decisions and warnings") {
  const Folder folder;
  const auto behaviour = [](const Settings& settings) {
    std::ostringstream out;
    for (const Key& key : keys())
      out << key.name << '=' << settings.text(key) << (is_auto(settings, key) ? " auto\n" : "\n");
    out << is_remoting_enabled(settings) << to_string(topology_of(settings))
        << " warnings: " << settings.warnings().size();
    return out.str();
  };
  const std::pair<std::string, std::string> member{"cluster.enabled", "true"};
  const std::pair<std::string, std::string> url{"state.postgres.url", "host=db"};
  const std::vector<Settings::KeyValues> cases = {
      {},
      {{"remoting.insecure", "false"}},
      {{"remoting.port", "50052"}, {"admin.loopback-role", "viewer"}},
      {{"cluster.peers-port", "3420"}},
      {{"admin.jwt.jwks", "/keys.json"},
       {"admin.jwt.issuer", "https://id.example"},
       {"admin.jwt.audience", "ops"},
       {"admin.jwt.roles", "groups=ops:operator"}},
      {member, url},
      {member, url, {"tls.dir", folder.path()}},
      {member, url, {"discovery.static.hosts", "a:1"}},
      {member, url, {"etcd.endpoints", "e:2379"}},
      {member, url, {"etcd.endpoints", "e:2379"}, {"cluster.split-brain.strategy", "lease"}},
      {member, url, {"cluster.store", "etcd"}},
      {member,
       url,
       {"datacenter.enabled", "true"},
       {"datacenter.name", "east"},
       {"datacenter.control-plane", "etcd"}}};
  for (const Settings::KeyValues& flags : cases) {
    const auto settings = Settings::load(Sources{.flags = flags, .check_files = false});
    if (!settings) FAIL(settings.error().message());
    Sources printed{.files = {folder.write("shown.toml", settings_as_toml(*settings))},
                    .check_files = false};
    // The URL is a secret, so it is not printed.
    if (!settings->is_default(kStatePostgresUrl))
      printed.flags.emplace_back(url.first, settings->get(kStatePostgresUrl));
    const auto again = Settings::load(printed);
    if (!again) FAIL(again.error().message());
    CHECK(behaviour(*again) == behaviour(*settings));
  }
}

TEST_CASE("auto overrides a value from a source of lower precedence") {
  const auto settings =
      Settings::load({{"remoting.port", "auto"}}, with({{"GOAKTD_REMOTING_PORT", "7"}}));
  REQUIRE(settings);
  CHECK(is_auto(*settings, kRemotingPort));
  CHECK(settings->get(kRemotingPort) == 50052);
}

TEST_CASE("a table for another etcd replaces the whole section") {
  Folder folder;
  const auto settings = Settings::load(
      Sources{.environment = with({{"GLOBAL", "s3cret"}}), .files = {folder.write("etcd.toml", R"(
[etcd]
endpoints = ["https://near:2379"]
username = "shop"
password = "local"
tls = {cert = "/dev/null", key = "/dev/null"}
[datacenter.etcd.connection]
endpoints = ["https://far:2379"]
password = "${GLOBAL}"
tls.ca = "/dev/null"
)")}});
  if (!settings) FAIL(settings.error().message());
  CHECK(etcd_connection(*settings).password == "local");
  CHECK(etcd_connection(*settings, kDiscoveryEtcdConnection) == etcd_connection(*settings));
  const EtcdConnection far{
      .endpoints = {"https://far:2379"}, .password = "s3cret", .ca_file = "/dev/null"};
  CHECK(etcd_connection(*settings, kDatacenterEtcdConnection) == far);
  CHECK(settings_as_toml(*settings, {}).find("s3cret") == std::string::npos);
  CHECK(settings_as_json(*settings).find("s3cret") == std::string::npos);
}

TEST_CASE("errors in a table for another etcd do not show its values") {
  const auto check = [](const std::string& table, const char* expected) {
    const std::string errors = problems_of({.flags = {{"discovery.etcd.connection", table}}});
    CAPTURE(errors);
    CHECK(errors.find(expected) != std::string::npos);
    CHECK(errors.find("s3cret") == std::string::npos);
  };
  check(R"({"password": "s3cret)", "must be a table");
  check(R"({"password": "s3cret"})", "requires endpoints");
  check(R"({"endpoints": "s3cret"})", "must be a list of strings");
  check(R"({"endpoints": ["http://a:s3cret@far:1"]})", "must not contain credentials");
  check(R"({"endpoints": ["far:1"], "passwort": "s3cret"})", "has no key passwort");
  check(R"({"endpoints": ["far:1"], "tls": {"cert": "/dev/null"}})", "both tls.cert and tls.key");
  check(R"({"endpoints": ["far:1"], "tls": {"ca": "/nowhere"}})", "cannot read");
}

TEST_CASE("a reload does not send the password of another etcd to that of the store") {
  const auto load = [](const char* store, const char* endpoint, const char* password) {
    return Settings::load(Sources{.flags = {{"cluster.enabled", "true"},
                                            {"cluster.store", store},
                                            {"etcd.endpoints", std::string("https://") + endpoint},
                                            {"etcd.password", password}}});
  };
  const auto password_after_reload = [&](const char* store, const char* endpoint) {
    Reloader::Options options;
    options.load_settings = [&] { return load(store, endpoint, "new"); };
    Reloader reloader(*load(store, "near:2379", "old"), std::move(options));
    const auto report = reloader.reload();
    REQUIRE(report);
    const std::string password = reloader.settings().get(kEtcdPassword);
    CHECK(report->needs_restart.size() == (password == "old" ? 2U : 0U));
    return password;
  };
  CHECK(password_after_reload("etcd", "near:2379") == "new");
  CHECK(password_after_reload("etcd", "far:2379") == "old");
  CHECK(password_after_reload("map", "far:2379") == "new");
}

TEST_CASE("every list and map ignores the white space around its items") {
  for (const Key& key : keys()) {
    if (key.type != KeyType::list && key.type != KeyType::map) continue;
    CAPTURE(key.name);
    std::set<std::string, std::less<>> invalid;
    const auto settings = Settings::load_valid(
        Sources{.flags = {{std::string(key.name), " a=1 ,\tb=2\r\nc=3,"}}}, invalid);
    REQUIRE(settings);
    CHECK(settings->text(key) == "a=1,b=2,c=3");
  }
}

TEST_CASE("the items of a list in a file may have commas, and a single value is no list") {
  const Folder folder;
  const auto settings = Settings::load(Sources{.files = {folder.write("a.toml", R"(
admin.jwt.roles = ["groups=CN=ops,OU=teams:operator", "groups=x:viewer"]
tracing.headers = {Accept = "a, b"}
)")}});
  if (!settings) FAIL(settings.error().message());
  CHECK(settings->get(kAdminJwtRoles) ==
        std::vector<std::string>{"groups=CN=ops,OU=teams:operator", "groups=x:viewer"});
  CHECK(settings->get(kTracingHeaders) == Settings::KeyValues{{"Accept", "a, b"}});
  has(problems_of({.files = {folder.write("b.toml", R"(data.dir = ["a", "b"])")}}),
      "must be a single value");
  has(problems_of({.files = {folder.write("c.toml", R"(cluster.roles = ["a,b"])")}}),
      "must not have a comma");
}

TEST_CASE("a number stands for text only if it keeps its form") {
  const Folder folder;
  for (const std::string line :
       {"cluster.app-version = 1.10", "etcd.password = 0x10", "node.name = 1_000",
        "cluster.roles = [1e3]", "datacenter.labels = {v = 2.0}"})
    has(problems_of({.files = {folder.write("a.toml", line)}}), "write it in quotes");
  has(problems_of({.files = {folder.write("a.json", R"({"cluster": {"app-version": 1.10}})")}}),
      "write it in quotes");
  const auto settings = Settings::load(Sources{
      .files = {folder.write("b.toml", "node.name = 10\nsystem.eviction.limit = 1_000\n")}});
  if (!settings) FAIL(settings.error().message());
  CHECK(settings->get(kNodeName) == "10");
  CHECK(settings->text(*find_key("system.eviction.limit")) == "1000");
}

TEST_CASE(
    "every path in a file is relative to the main file, and may begin at the home directory") {
  const Folder folder;
  for (const Key& key : keys()) {
    if (key.form != Form::path && key.form != Form::file) continue;
    CAPTURE(key.name);
    const auto value_in = [&](const std::string& file, const std::string& path) {
      std::set<std::string, std::less<>> invalid;
      const std::string written = folder.write(file, std::string(key.name) + " = '" + path + "'");
      return Settings::load_valid(Sources{.files = {written}}, invalid).value().text(key);
    };
    CHECK(value_in("a.toml", "x/y") == folder.path() + "/x/y");
    CHECK(value_in("conf.d/a.toml", "x/y") == folder.path() + "/x/y");
    CHECK(value_in("a.toml", "~/y") == home_directory() + "/y");
  }
}

TEST_CASE("a file with a value loses its byte order mark and blank lines, and must have a value") {
  const Folder folder;
  const auto sources = [](const std::string& path) {
    return Sources{.environment = with({{"GOAKTD_STATE_POSTGRES_URL_FILE", path}})};
  };
  const auto settings = Settings::load(sources(folder.write("url", "\uFEFFhost=db \r\n\r\n")));
  REQUIRE(settings);
  CHECK(settings->get(kStatePostgresUrl) == "host=db");
  has(problems_of(sources(folder.path())), "Is a directory");
  has(problems_of(sources(folder.write("empty", "\n"))), "is empty");
  has(problems_of(sources("/dev/zero")), "larger than 4 MiB");
  has(problems_of(sources(folder.write("latin", "caf\xE9"))), "not UTF-8");
}

TEST_CASE("an empty variable neither erases the URL of the database nor selects SQLite") {
  const Folder folder;
  const auto empty = with({{"GOAKTD_STATE_POSTGRES_URL", ""}, {"URL", ""}});
  const auto settings = Settings::load(Sources{
      .environment = empty, .files = {folder.write("a.toml", "state.postgres.url = 'host=db'")}});
  REQUIRE(settings);
  CHECK(settings->get(kStateEngine) == "postgres");
  has(problems_of({.environment = empty}), "is empty; to use SQLite");
  has(problems_of({.environment = empty,
                   .files = {folder.write("b.toml", "state.postgres.url = '${URL}'")}}),
      "a variable that is empty");
}

TEST_CASE("a conf.d that cannot be listed is an error") {
  const Folder folder;
  const std::string main = folder.write("goaktd.toml", "");
  std::filesystem::create_directory_symlink("unmounted", folder.path() + "/conf.d");
  has(problems_of({.files = find_files(main, with({}), "/nowhere")}),
      "cannot read " + folder.path() + "/conf.d");
}

TEST_CASE("the nesting of TOML is limited, but dots in strings and comments do not count") {
  const Folder folder;
  const std::string dots(100, '.');
  for (const std::string part : {"a.", "'='.", "\"#\\\"\" . "}) {
    std::string key;
    for (int i = 0; i < 50'000; ++i) key += part;
    has(problems_of({.files = {folder.write("a.toml", "\n" + key + "a = 1")}}),
        "a.toml:2: nested deeper than 32 levels");
  }
  CHECK(problems_of({.files = {folder.write("b.toml", "# it's" + dots + "\netcd.password = '''a'" +
                                                          dots + "''''\nnats.token = \"\\\"" +
                                                          dots + "\"")}}) == "none");
}

TEST_CASE("any text that is printed as a setting is read back") {
  const Folder folder;
  const std::vector<std::string> pieces = {
      "a",  "\"", "'", "\\", "$",      "${x}",   "\x7F",   "\x01",   "\t",        "\n",
      "\r", "#",  ".", " ",  "\u00E9", "\u0085", "\u2028", "\uFFFF", "\U0001F600"};
  std::mt19937 random(1);
  for (int round = 0; round < 100; ++round) {
    std::string text;
    for (int i = 0; i < 8; ++i) text += pieces[random() % pieces.size()];
    const auto settings = Settings::load(Sources{.flags = {{"tracing.service-name", text}}});
    REQUIRE(settings);
    const auto again = Settings::load(Sources{
        .files = {folder.write("a.toml", settings_as_toml(*settings, {.omit_defaults = true}))}});
    if (!again) FAIL(again.error().message());
    CHECK(again->get(kTracingServiceName) == text);
  }
}

TEST_CASE("the reference and the packaged file are up to date") {
  const auto content = [](const std::string& path) {
    std::ifstream in(goakt::testing::source_path(path), std::ios::binary);
    std::ostringstream out;
    out << in.rdbuf();
    return out.str();
  };
  CHECK_MESSAGE(content("docs/reference/configuration.md") == reference_as_markdown(),
                "goaktd docs reference > docs/reference/configuration.md");
  CHECK_MESSAGE(content("packaging/goaktd/goaktd.toml") == defaults_as_toml(),
                "goaktd config defaults > packaging/goaktd/goaktd.toml");
}

}  // namespace file_test
