#include "goakt/config/data_directory.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <optional>
#include <string>

namespace goakt::config {
namespace data_directory_test {

// An empty `state_directory` counts as none.
bool is_private(const char* state_directory, const Settings::KeyValues& flags) {
  const auto settings = Settings::load(flags, {});
  REQUIRE(settings.has_value());
  const std::optional<std::string> former = Settings::process_environment("STATE_DIRECTORY");
  ::setenv("STATE_DIRECTORY", state_directory, 1);
  const bool result = has_private_database(*settings);
  if (former)
    ::setenv("STATE_DIRECTORY", former->c_str(), 1);
  else
    ::unsetenv("STATE_DIRECTORY");
  return result;
}

TEST_CASE("only a standalone node with a directory of its own has a private database") {
  using Flag = Settings::KeyValues::value_type;
  const Flag directory{"data.dir", "/srv/node"};
  const Flag member{"cluster.enabled", "true"};
  const Flag no_engine{"state.engine", "none"};
  CHECK(!is_private("", {}));
  CHECK(is_private("", {directory}));
  CHECK(is_private("/var/lib/goaktd", {}));
  CHECK(!is_private("/var/lib/goaktd", {member}));
  CHECK(!is_private("/var/lib/goaktd", {no_engine}));
}

}  // namespace data_directory_test
}  // namespace goakt::config
