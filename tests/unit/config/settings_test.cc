#include "goakt/config/settings.h"

#include "goakt/config/node_keys.h"

#include <doctest/doctest.h>

#include <set>

namespace settings_test {

using namespace goakt;
using namespace goakt::config;
using namespace std::chrono_literals;

namespace {

Settings::Environment with(std::map<std::string, std::string> variables) {
  return [variables](const std::string& name) -> std::optional<std::string> {
    const auto it = variables.find(name);
    return it == variables.end() ? std::nullopt : std::optional<std::string>(it->second);
  };
}

}  // namespace

TEST_CASE("presets replace defaults, and everything else overrides them") {
  config::Sources sources;
  sources.presets = {{"log.level", "warn"}, {"log.format", "json"}, {"admin.rate", "7"}};
  sources.flags = {{"log.level", "debug"}};
  sources.environment = with({{"GOAKTD_LOG_FORMAT", "text"}});
  const auto settings = config::Settings::load(sources);
  REQUIRE(settings);
  CHECK(settings->get(kLogLevel) == "debug");
  CHECK(settings->get(kLogFormat) == "text");
  CHECK(settings->get(kAdminRate) == 7);
}

TEST_CASE("every key has a unique lower-case dotted name, a description and a valid default") {
  std::set<std::string_view> names;
  std::set<std::string> variables;
  for (const Key& key : keys()) {
    CAPTURE(key.name);
    CHECK(names.insert(key.name).second);
    CHECK(variables.insert(environment_name(key.name)).second);
    CHECK(key.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz-.6") == std::string_view::npos);
    // In a TOML file, a value without a section must come before all sections.
    CHECK((key.name.find('.') != std::string_view::npos || &key == keys().data()));
    CHECK(!key.doc.empty());
    CHECK(!value_error(key, std::string(key.default_value)));
  }
  CHECK(environment_name("system.dispatcher-workers") == "GOAKTD_SYSTEM_DISPATCHER_WORKERS");
}

TEST_CASE("a flag wins over the environment, which wins over the default") {
  const auto settings =
      Settings::load({{"system.name", "flagged"}, {"plugins.load", "a"}, {"plugins.load", "b"}},
                     with({{"GOAKTD_SYSTEM_NAME", "env"},
                           {"GOAKTD_SYSTEM_ASK_TIMEOUT", "250ms"},
                           {"GOAKTD_PLUGINS_LOAD", "z"}}));
  REQUIRE(settings);
  CHECK(settings->get(kSystemName) == "flagged");
  CHECK(settings->origin(kSystemName) == Origin::flag);
  CHECK(settings->get(kSystemAskTimeout) == 250ms);
  CHECK(settings->origin(kSystemAskTimeout) == Origin::environment);
  CHECK(settings->get(kSystemBlockingThreads) == 64);
  CHECK(settings->is_default(kSystemBlockingThreads));
  CHECK(settings->get(kPluginsLoad) == std::vector<std::string>{"a", "b"});
}

TEST_CASE("all errors are reported together, each with its location") {
  const auto settings = Settings::load({{"system.nmae", "x"},
                                        {"system.dispatcher-workers", "many"},
                                        {"system.ask-timeout", "0s"},
                                        {"log.level", "loud"}},
                                       with({{"GOAKTD_DEMO_KINDS", "maybe"}}));
  REQUIRE(!settings);
  const std::string text = settings.error().message();
  CHECK(text.find("--system.nmae: unknown setting; did you mean system.name?") !=
        std::string::npos);
  CHECK(text.find("--system.dispatcher-workers: \"many\" must be a whole number from 0 to 1024") !=
        std::string::npos);
  CHECK(text.find("--system.ask-timeout: \"0s\" must be a duration of at least 1ms") !=
        std::string::npos);
  CHECK(text.find("--log.level: \"loud\" must be one of debug|info") != std::string::npos);
  CHECK(text.find("GOAKTD_DEMO_KINDS: \"maybe\" must be one of auto|true|false") !=
        std::string::npos);
}

TEST_CASE("invalid values, invalid combinations and errors of the program are reported together") {
  Sources sources{.flags = {{"log.level", "loud"},
                            {"admin.tls.cert", "/dev/null"},
                            {"cluster.peers-port", "none"},
                            {"remoting.port", "3320"}}};
  sources.extra_checks = [](const Settings& settings) {
    return std::vector{settings.diagnostic(kAdminTlsCert, "is empty")};
  };
  const auto settings = Settings::load(sources);
  REQUIRE(!settings);
  const std::string text = settings.error().message();
  CHECK(text.find("--log.level: \"loud\" must be") != std::string::npos);
  CHECK(text.find("--admin.tls.cert: requires admin.tls.key") != std::string::npos);
  CHECK(text.find("--admin.tls.cert: is empty") != std::string::npos);
  // The default of an invalid key is not compared with other values.
  CHECK(text.find("is also the value of") == std::string::npos);
  sources.check_files = false;
  const auto unseen = Settings::load(sources);
  REQUIRE(!unseen);
  CHECK(unseen.error().message().find("is empty") == std::string::npos);
}

TEST_CASE("a diagnostic has the location and the key, unless the location is the flag") {
  const auto settings = Settings::load({{"log.level", "warn"}}, with({{"GOAKTD_LOG_KEEP", "1"}}));
  REQUIRE(settings);
  CHECK(to_text({settings->diagnostic(kLogLevel, "x"), settings->diagnostic(kLogKeep, "y"),
                 settings->diagnostic(kLogFile, "z")}) ==
        "--log.level: x\nGOAKTD_LOG_KEEP: log.keep: y\nlog.file: z");
}

}  // namespace settings_test
