#include "goakt/server/daemon/command_line.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace command_line_test {

using namespace goakt::daemon;

namespace {

CommandLine parse(std::vector<std::string> words) {
  words.insert(words.begin(), "goaktd");
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  return parse_command_line(static_cast<int>(pointers.size()), pointers.data());
}

// Flags come in the order of the key table.
using KeyValues = goakt::config::Settings::KeyValues;

}  // namespace

TEST_CASE("a value may follow a space or an equals sign, and may be empty in both forms") {
  CHECK(parse({"--admin.listen", "", "--system.name", "x"}).flags ==
        KeyValues{{"system.name", "x"}, {"admin.listen", ""}});
  CHECK(parse({"--admin.listen=", "--system.name=x"}).flags ==
        KeyValues{{"system.name", "x"}, {"admin.listen", ""}});
  CHECK(parse({"--admin.listen=", "config", "show"}).command == "config show");
  CHECK(parse({"--log.levels=admin=debug"}).flags == KeyValues{{"log.levels", "admin=debug"}});
  CHECK(parse({"--plugin="}).flags == KeyValues{{"plugins.load", ""}});
}

TEST_CASE("a short flag must not contradict the flag that it stands for") {
  CHECK(parse({"--cluster", "--cluster.enabled", "false"}).exit == 64);
  CHECK(parse({"--cluster.enabled=false", "config", "show", "--cluster"}).exit == 64);
  CHECK(parse({"--cluster=false", "--cluster.enabled=true"}).exit == 64);
  CHECK(parse({"--database=host=a", "--state.postgres.url=host=b"}).exit == 64);
  CHECK(parse({"--tls=a", "--tls.dir="}).exit == 64);

  CHECK_FALSE(parse({"--cluster", "--cluster.enabled=true", "--tls=a", "--tls.dir=a"}).exit);
  CHECK_FALSE(parse({"--cluster.enabled=false", "--cluster.enabled=true", "--cluster"}).exit);
  CHECK(parse({"--plugin=a", "--plugins.load=b"}).flags ==
        KeyValues{{"plugins.load", "b"}, {"plugins.load", "a"}});
}

TEST_CASE("--cluster=false is a value, which overrides variables and files") {
  CHECK(parse({"--cluster=false"}).flags == KeyValues{{"cluster.enabled", "false"}});
  CHECK(parse({"--cluster=false", "--cluster"}).flags == KeyValues{{"cluster.enabled", "true"}});
}

TEST_CASE("a dry run of the start checks the configuration") {
  CHECK(parse({"--dry-run", "--system.name=x"}).command == "config check");
  CHECK(parse({"kinds", "--dry-run"}).exit == 64);
}

TEST_CASE("arguments and flags of the token commands are parsed") {
  const CommandLine made = parse({"token", "new", "--role", "operator", "--name=ci"});
  CHECK(made.command == "token new");
  CHECK(made.role == "operator");
  CHECK(made.name == "ci");
  const CommandLine gone = parse({"--admin.token-file", "f", "token", "revoke", "ci"});
  CHECK(gone.command == "token revoke");
  CHECK(gone.arguments == std::vector<std::string>{"ci"});
}

TEST_CASE("cluster members on one machine have different ports, and the first three as seeds") {
  const auto value_of = [](const CommandLine& line, const std::string& key) {
    std::string all;
    for (const auto* settings : {&line.presets, &line.flags})
      for (const auto& [name, value] : *settings)
        if (name == key) all += (all.empty() ? "" : ",") + value;
    return all;
  };
  const CommandLine second = parse({"--dev", "2", "--cluster"});
  CHECK(value_of(second, "cluster.enabled") == "true");
  CHECK(value_of(second, "cluster.discovery-port") == "3522");
  CHECK(value_of(second, "cluster.peers-port") == "3520");
  CHECK(value_of(second, "remoting.port") == "3521");
  CHECK(value_of(second, "discovery.static.hosts") ==
        "127.0.0.1:3422,127.0.0.1:3522,127.0.0.1:3622");
  const CommandLine own =
      parse({"--dev", "1", "--cluster", "--peer", "127.0.0.1:1", "--peer=127.0.0.1:2"});
  CHECK(value_of(own, "discovery.static.hosts") == "127.0.0.1:1,127.0.0.1:2");
  CHECK(value_of(parse({"--dev", "1"}), "cluster.discovery-port").empty());
}

}  // namespace command_line_test
