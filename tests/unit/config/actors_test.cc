#include "goakt/config/actors.h"

#include "goakt/config/documents.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace actors_test {

using namespace goakt;
using namespace goakt::config;

namespace {

// A configuration file that exists as long as this object.
class File {
 public:
  explicit File(const std::string& content, const std::string& name = "node.toml") {
    std::string folder = (std::filesystem::temp_directory_path() / "goakt-actors-XXXXXX").string();
    folder_ = ::mkdtemp(folder.data());
    path = (folder_ / name).string();
    std::ofstream(path, std::ios::binary) << content;
  }

  ~File() { std::filesystem::remove_all(folder_); }

  std::string path;

 private:
  std::filesystem::path folder_;
};

Result<Settings> load(const File& file) {
  return Settings::load(Sources{.environment =
                                    [](const std::string& name) {
                                      return name == "WHO" ? std::optional<std::string>("alice")
                                                           : std::nullopt;
                                    },
                                .files = {file.path}});
}

std::vector<std::string> requests_of(const Result<Settings>& settings) {
  if (!settings) FAIL(settings.error().message());
  return spawn_requests(settings->text(kActors));
}

using Requests = std::vector<std::string>;

constexpr const char* kList = R"([[actors]]
name = "ledger"
kind = "shop.ledger"
passivate-after = "10m"
init-timeout = 2
stash = true

[log]
level = "warn"

[[actors]]
name = "${WHO}"
kind = "shop.clerk"
parent = "ledger"
passivate-messages = 7
long-lived = false
supervisor = {maxRetries = 3, directives = [{error = "*", directive = "restart"}]}
dependencies = [{type = "shop.Prices", text = "${WHO} 3"}]
)";

const Requests kListRequests = {
    R"({"initTimeoutMs":2000,"kind":"shop.ledger","name":"ledger","passivateAfterMs":600000,"stash":true})",
    R"({"dependencies":[{"text":"alice 3","type":"shop.Prices"}],"kind":"shop.clerk",)"
    R"("longLived":false,"name":"alice","parent":"ledger","passivateMessages":7,)"
    R"("supervisor":{"directives":[{"directive":"restart","error":"*"}],"maxRetries":3}})"};

}  // namespace

TEST_CASE("the list of actors becomes one spawn request per actor, in the order of the file") {
  CHECK(requests_of(load(File(kList))) == kListRequests);
  CHECK(requests_of(load(File("[log]\nlevel = \"info\"\n"))).empty());
  CHECK(requests_of(load(File("actors = []\n"))).empty());
  CHECK(
      requests_of(load(File(R"(actors = [{name = "b", kind = "k"}, {name = "a", kind = "k"}])"))) ==
      Requests{R"({"kind":"k","name":"b"})", R"({"kind":"k","name":"a"})"});
  CHECK(requests_of(load(
            File(R"({"actors": [{"name": "a", "kind": "k", "stash": false}]})", "node.json"))) ==
        Requests{R"({"name":"a","kind":"k","stash":false})"});
}

TEST_CASE("flags and variables contain the actors as JSON") {
  const auto settings =
      Settings::load({{"actors", R"({"name": "a", "kind": "k"})"},
                      {"actors", R"({"name": "b", "kind": "k", "passivate-after": "1s"})"}},
                     {});
  CHECK(requests_of(settings) == Requests{R"({"name":"a","kind":"k"})",
                                          R"({"name":"b","kind":"k","passivateAfterMs":1000})"});
  const auto bad = Settings::load({{"actors", "a=k"}}, {});
  REQUIRE(!bad);
  CHECK(bad.error().message().starts_with("--actors: must be a list of tables"));
}

TEST_CASE("every mistake in the list is reported with the line of its actor") {
  const File file(R"([[actors]]
name = "one"
kind = "k"
pasivate-after = "1s"
[[actors]]
name = "two"
passivate-after = "soon"
stash = "perhaps"
[[actors]]
kind = "k"
name = "one"
[[actors]]
name = "GoAktX"
kind = "k"
[[actors]]
name = "no spaces"
kind = "k"
supervisor = "restart"
[[actors]]
kind = "k"
[[actors]]
name = "one"
parent = "two"
kind = "k"
)");
  const auto settings = load(file);
  REQUIRE(!settings);
  const std::string all = settings.error().message();
  CAPTURE(all);
  const auto line = [&](int number, const std::string& text) {
    CAPTURE(text);
    return all.find(file.path + ":" + std::to_string(number) + ":1: actors: " + text) !=
           std::string::npos;
  };
  CHECK(line(1, "one: unknown option pasivate-after; did you mean passivate-after?"));
  CHECK(line(5, "two: passivate-after: \"soon\" must be a duration"));
  CHECK(line(5, "two: stash: \"perhaps\" must be true or false"));
  CHECK(line(5, "two: requires a kind"));
  CHECK(line(9, "one: the list has another actor of this name"));
  CHECK(line(12, "GoAktX: name: "));
  CHECK(line(15, "no spaces: name: "));
  CHECK(line(15, "no spaces: supervisor: must be a table"));
  CHECK(line(19, "actor 6: requires a name"));
  CHECK(std::count(all.begin(), all.end(), '\n') == 8);  // nothing about two/one
}

TEST_CASE("a list that is a single table, or refers to a missing variable, is an error") {
  const auto message = [](const std::string& content) {
    const auto settings = load(File(content));
    return settings ? std::string() : settings.error().message();
  };
  CHECK(
      message("[actors]\nname = \"a\"\n").ends_with("must be a list of tables: write [[actors]]"));
  CHECK(message("actors = [\"a\"]\n").ends_with("must be a list of tables: write [[actors]]"));
  CHECK(message("[[actors]]\nname = \"${NONE}\"\nkind = \"k\"\n").find("variable NONE") !=
        std::string::npos);
}

TEST_CASE("a printed list of actors can be read back") {
  const auto settings = load(File(kList));
  REQUIRE(settings);
  const auto again = load(File(settings_as_toml(*settings)));
  CHECK(requests_of(again) == kListRequests);
  CHECK(again->get(kLogLevel) == "warn");
}

}  // namespace actors_test
