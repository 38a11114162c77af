#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

struct Context;

enum class SettingKind : std::uint8_t { text, list, duration, number, toggle, count };

// Describes one global setting of goaktctl, including the names under which the user can set it: as
// a flag, as an environment variable, and as a key in a context.
struct SettingRow {
  const char* flags;     // "-o,--output"
  const char* key;       // "output"
  const char* variable;  // "GOAKTCTL_OUTPUT"; empty if there is none
  SettingKind kind;
  const char* default_value;
  const char* help;
  const char* group;        // section of the help: Connection, Output or Execution
  const char* completes;    // as Flag::completes
  bool in_context = false;  // may be set by a context

  bool takes_value() const { return kind != SettingKind::toggle && kind != SettingKind::count; }
};

const std::vector<SettingRow>& setting_rows();

// The value of --dc that selects every datacenter.
inline constexpr std::string_view kAllDatacenters = "all";

// The source of a value, by increasing precedence.
enum class Origin : std::uint8_t { builtin, context, environment, flag };

const char* origin_word(Origin origin);

struct Setting {
  std::vector<std::string> values;
  Origin origin = Origin::builtin;
};

// The global flags of the command line: values by key.
using GivenFlags = std::map<std::string, std::vector<std::string>>;
using Environment = std::function<std::optional<std::string>(const char*)>;

// The values of goaktctl's global settings for one run, merged from flags, environment variables,
// the selected context and the defaults.
class Settings {
 public:
  // Takes each value from the source with the highest precedence: flag, environment variable,
  // context, default. `context` may be null. The credentials of a context belong to its endpoints:
  // they are left out if a flag or variable names another endpoint.
  static Settings resolve(const GivenFlags& given, const Environment& environment,
                          const Context* context);

  const Setting& at(std::string_view key) const;
  std::string text(std::string_view key) const;
  // Returns the URLs of the endpoints. Those of a context are a list already, and may have commas.
  std::vector<std::string> endpoints() const;
  bool on(std::string_view key) const;
  std::int64_t number(std::string_view key) const;
  std::chrono::milliseconds duration(std::string_view key) const;

  // Returns a setting to the state of not being set.
  void clear(std::string_view key);

  // Describes the first invalid value and its source; nothing if all values are valid.
  std::optional<std::string> error() const;

  // The keys of the context's credentials that were left out.
  const std::vector<std::string>& dropped_credentials() const { return dropped_; }

  // Returns true if a flag or variable names an endpoint that the context does not have.
  bool leaves(const Context& context) const;

 private:
  void drop_credentials_of_other_endpoints(const Context& context);

  std::map<std::string, Setting, std::less<>> values_;
  std::vector<std::string> dropped_;
};

std::optional<std::string> process_environment(const char* name);

// Parses true, yes, on and 1, or their opposites.
std::optional<bool> parse_switch(std::string_view word);
// Parses decimal digits. Returns nothing for any other text, and for a number that does not fit.
std::optional<std::int64_t> parse_whole_number(std::string_view text);

}  // namespace goaktctl
