// Documents of goaktctl. What is read means the same after it was printed, as YAML or as JSON.

#include "output/yaml.h"
#include "requests/yaml_document.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace yaml_fuzz {

using fuzz::require;
using goaktctl::YamlDocument;

int test_input(const std::uint8_t* data, std::size_t size) {
  const auto read = YamlDocument::parse({reinterpret_cast<const char*>(data), size});
  if (!read) {
    require(read.error().message().find(": ") != std::string::npos);
    return 0;
  }
  const auto from_yaml = YamlDocument::parse(goaktctl::to_yaml(read->value));
  require(from_yaml && from_yaml->value == read->value);
  // YAML limits the length of a key that is written as in JSON.
  const std::string json = read->value.dump();
  if (json.size() > 500) return 0;
  const auto from_json = YamlDocument::parse(json);
  require(from_json && from_json->value == read->value);
  return 0;
}

const fuzz::Registration registration("yaml", test_input);

}  // namespace yaml_fuzz
