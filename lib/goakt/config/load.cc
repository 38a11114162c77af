#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/config/actors.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/checks.h"
#include "goakt/config/credentials.h"
#include "goakt/config/file.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/paths.h"
#include "goakt/config/settings.h"
#include "goakt/config/tls_directory.h"
#include "goakt/config/topology.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>
#include <span>

namespace goakt::config {

namespace {

// The search for the nearest key takes time, and nobody reads more.
constexpr std::size_t kMaxUnknownKeys = 100;

bool has_items(const Key& key) {
  return key.type == KeyType::list || key.type == KeyType::map;
}

std::string did_you_mean(const KeyTable& table, std::string_view name) {
  const std::string near = table.nearest(name);
  const std::string section = section_of(name);
  const bool may_be_of_plugin =
      section != name && nearest(std::string(name), {near}).empty() &&
      std::ranges::none_of(table, [&](const Key& key) { return section_of(key.name) == section; });
  if (may_be_of_plugin) return "; no loaded plugin has the section [" + std::string(section) + "]";
  return near.empty() ? "" : "; did you mean " + near + "?";
}

// Kubernetes sets variables in each pod for each service, whose name may begin with "goaktd":
// GOAKTD_PORT, GOAKTD_API_PORT_80_TCP_ADDR, GOAKTD_SERVICE_HOST, GOAKTD_SERVICE_PORT_HTTP.
bool is_of_kubernetes_service(const std::string& name, const Sources& sources) {
  for (std::size_t at = name.find('_'); at != name.npos; at = name.find('_', at + 1)) {
    const std::string_view rest = std::string_view(name).substr(at);
    if ((rest.starts_with("_PORT") || rest.starts_with("_SERVICE_")) &&
        std::ranges::count(sources.variables, name.substr(0, at) + "_SERVICE_HOST") != 0)
      return true;
  }
  return false;
}

// Also finds a variable whose key has left a section: GOAKTD_ETCD_USER for
// GOAKTD_CLUSTER_ETCD_USER.
std::string nearest_variable(const std::string& name, const std::vector<std::string>& known) {
  if (std::string near = nearest(name, known); !near.empty()) return near;
  for (const std::string& one : known)
    if (std::string near = nearest(name, {one + "_FILE"}); !near.empty()) return near;
  for (const std::string& one : known)
    for (const std::string& candidate : {one, one + "_FILE"})
      if (name.ends_with(candidate.substr(candidate.find('_')))) return candidate;
  return {};
}

}  // namespace

// Builds the Settings from presets, files, environment variables and flags, in that order; a later
// source overrides an earlier one. It collects all errors instead of stopping at the first.
class Loader {
 public:
  explicit Loader(const Sources& sources)
      : sources_(sources),
        environment_(sources.environment ? sources.environment
                                         : [](const std::string&) -> std::optional<std::string> {
          return std::nullopt;
        }) {}

  Result<Settings> load() {
    read();
    if (!is_incomplete_) check_consistency();
    if (!errors_.empty()) return error();
    auto warnings = find_warnings(settings_);
    if (sources_.check_files && sources_.extra_warnings) {
      for (Diagnostic& warning : sources_.extra_warnings(settings_))
        warnings.push_back(std::move(warning));
    }
    for (Diagnostic& warning : warnings) settings_.warnings_.push_back(std::move(warning));
    return std::move(settings_);
  }

  std::optional<Settings> load_valid(std::set<std::string, std::less<>>& invalid_keys) {
    read();
    if (is_incomplete_) return std::nullopt;
    invalid_keys.merge(invalid_keys_);
    invalid_keys.merge(mistyped_keys_);
    return std::move(settings_);
  }

 private:
  void read() {
    for (const auto& [name, text] : sources_.presets) read_flag(name, text);
    for (const std::string& path : sources_.files) read_settings_file(path);
    for (const Key& key : sources_.keys) read_variable(key);
    find_unknown_variables();
    for (const auto& [name, text] : sources_.flags) read_flag(name, text);
    apply_tls_directory();
    apply_database_defaults();
    if (credential_setting(settings_) && !sources_.trusts_local_users) {
      change_default(kAdminLoopbackRole, "none");
      change_default(kApiLoopbackRole, "none");
    }
    // Forwarded connections do not arrive on loopback.
    if (const std::string& ip = settings_.get(kRemotingAdvertise); !ip.empty())
      change_default(kRemotingBind, is_ipv6(ip) ? "::" : "0.0.0.0");
  }

  // Makes the files in tls.dir the defaults of the settings that name single files.
  void apply_tls_directory() {
    const std::filesystem::path directory = settings_.get(kTlsDir);
    if (directory.empty()) return;
    const auto provide = [&](KeyRef key, const char* file) {
      change_default(key, directory / file);
    };
    provide(kTlsCert, tls_directory::kCertificate);
    provide(kTlsKey, tls_directory::kKey);
    provide(kTlsCa, tls_directory::kNodeAuthority);
    provide(kAdminTlsCert, tls_directory::kCertificate);
    provide(kAdminTlsKey, tls_directory::kKey);
    // The names in the certificates of another authority must not grant roles.
    std::error_code ignored;
    if (!settings_.is_default(kAdminTlsClientCa) || settings_.get(kAdminTlsCert).empty() ||
        !std::filesystem::exists(directory / tls_directory::kClientAuthority, ignored))
      return;
    // This is no default for tls.client-ca, because remoting has no roles: a viewer could spawn.
    provide(kAdminTlsClientCa, tls_directory::kClientAuthority);
    // The configured rules come first, so that they can revoke a certificate.
    Settings::Value& rules = settings_.values_[kAdminTlsRoles.name()];
    for (const std::string_view role : tls_directory::kClientRoles)
      rules.items.push_back(tls_directory::default_rule(role));
    show_items(rules);
  }

  // A cluster on PostgreSQL needs no setting besides the URL and its certificates.
  void apply_database_defaults() {
    if (settings_.get(kStatePostgresUrl).empty()) return;
    change_default(kStateEngine, "postgres");
    const Topology given = topology_of(settings_);
    if (!given.has_store_lease || given.registry != Registry::map) return;
    if (settings_.get(kDiscoveryStaticHosts).empty())
      change_default(kDiscoveryProviders, "postgres");
    if (!topology_of(settings_).has_database_discovery) return;
    // A standby datacenter does not hold the lease.
    if (!given.is_datacenter) change_default(kClusterSplitBrainStrategy, "lease");
    if (!settings_.get(kTlsCert).empty() || settings_.get(kRemotingInsecure))
      change_default(kRemotingBind, "0.0.0.0");
  }

  void change_default(KeyRef key, const std::string& text) {
    if (settings_.is_default(key))
      settings_.values_[key.name()] = Settings::value_of(*sources_.keys.find(key.name()), text);
  }

  static void show_items(Settings::Value& value) {
    value.text.clear();
    for (const std::string& item : value.items)
      value.text.append(value.text.empty() ? "" : ",").append(item);
  }

  void check_consistency() {
    for (Diagnostic& error : find_errors(settings_, sources_.check_files, invalid_keys_))
      errors_.push_back(std::move(error));
    if (!sources_.check_files || !sources_.extra_checks) return;
    for (Diagnostic& error : sources_.extra_checks(settings_)) errors_.push_back(std::move(error));
  }

  void set_actors(const Key& key, const std::string& text, Origin origin,
                  const std::string& location, const std::vector<std::string>& item_locations) {
    const std::string prefix = origin == Origin::file ? std::string(key.name) + ": " : "";
    const auto problems = find_actor_problems(text);
    for (const ActorProblem& problem : problems) {
      const bool is_located = problem.index < item_locations.size();
      errors_.push_back(
          {is_located ? item_locations[problem.index] : location, prefix + problem.text});
    }
    if (problems.empty())
      settings_.values_[std::string(key.name)] = {text, origin, location};
    else
      invalid_keys_.insert(std::string(key.name));
  }

  // Returns what is wrong with the value, if anything, and otherwise resolves its paths.
  static std::optional<std::string> prepare(const Key& key, Settings::Value& value,
                                            const std::string& file) {
    if (has_items(key)) show_items(value);
    if (auto wrong = value_error(key, value.text)) return wrong;
    if (key.type == KeyType::map && !parse_map(value.items)) return "must be name=value,name=value";
    for (std::string& text : has_items(key) ? std::span<std::string>(value.items)
                                            : std::span<std::string>(&value.text, 1)) {
      auto resolved = resolve_paths(key, text, file);
      if (!resolved) return resolved.error().message();
      text = *std::move(resolved);
    }
    if (has_items(key)) show_items(value);
    return std::nullopt;
  }

  // `file` is the configuration file that has the entry, if any.
  void set(const Key& key, const FileEntry& entry, Origin origin, const std::string& file = {}) {
    if (key.type == KeyType::tables)
      return set_actors(key, entry.text, origin, entry.location, entry.item_locations);
    const std::string name(key.name);
    Settings::Value value = Settings::value_of(key, entry.text);
    value.origin = origin;
    value.location = entry.location;
    if (entry.items) value.items = *entry.items;
    const auto wrong = prepare(key, value, file);
    if (value.text == kAutoValue && accepts_auto(key)) {
      settings_.values_[name] = Settings::value_of(key, key.default_value);
    } else if (!wrong) {
      settings_.values_[name] = std::move(value);
    } else {
      invalid_keys_.insert(name);
      const std::string prefix = origin == Origin::file ? name + ": " : std::string();
      errors_.push_back(
          {entry.location, (key.secret ? name : prefix + "\"" + value.text + "\"") + " " + *wrong});
    }
  }

  void set_text(const Key& key, const std::string& text, Origin origin,
                const std::string& location) {
    set(key, {.key = {}, .text = text, .location = location, .error = {}}, origin);
  }

  void read_settings_file(const std::string& path) {
    auto entries = read_settings(path, environment_, sources_.keys);
    if (!entries) {
      if (entries.error().is(ErrorCode::permission_denied)) is_denied_ = true;
      is_incomplete_ = true;
      errors_.push_back({"", entries.error().message()});
      return;
    }
    std::size_t unknown = 0;
    for (const FileEntry& entry : *entries) {
      const Key* key = sources_.keys.find(entry.key);
      if (key == nullptr) {
        if (++unknown > kMaxUnknownKeys) continue;
        auto& diagnostics = sources_.permissive ? settings_.warnings_ : errors_;
        diagnostics.push_back({entry.location, "unknown setting " + entry.key +
                                                   did_you_mean(sources_.keys, entry.key)});
        mistyped_keys_.insert(sources_.keys.nearest(entry.key));
      } else if (!entry.error.empty()) {
        invalid_keys_.insert(entry.key);
        errors_.push_back({entry.location, entry.key + " " + entry.error});
      } else {
        set(*key, entry, Origin::file, path);
      }
    }
  }

  void read_variable(const Key& key) {
    const std::string name = environment_name(key.name);
    const std::string file_name = name + "_FILE";
    const auto text = environment_(name);
    auto path = environment_(file_name);
    // NAME_FILE is not a file with the value of this key if it is the variable of another key.
    const bool is_key = path && std::ranges::any_of(sources_.keys, [&](const Key& other) {
                          return environment_name(other.name) == file_name;
                        });
    if (is_key) path.reset();
    if (text && path) {
      errors_.push_back({file_name, "conflicts with " + name + "; set only one of them"});
    } else if (text) {
      set_variable(key, *text, name);
    } else if (path) {
      // The variable may hold the secret itself by mistake.
      const std::string shown = key.secret ? "the file that it names" : *path;
      const auto content = read_text_file(resolve_path(*path), shown);
      if (!content) {
        if (content.error().is(ErrorCode::permission_denied)) is_denied_ = true;
        errors_.push_back({file_name, content.error().message()});
      } else if (trimmed(*content).empty() && KeyRef(key) != kNodeZone) {
        // Only a zone is written by a step that may find none, as in the Helm chart.
        errors_.push_back({file_name, shown + " is empty"});
      } else {
        set_variable(key, std::string(trimmed(*content)), file_name);
      }
    }
  }

  // Templates and scripts leave a variable empty if they have no value for it. That must not erase
  // a setting of a file, except where the empty value turns a default off.
  void set_variable(const Key& key, const std::string& text, const std::string& name) {
    if (!text.empty() || !key.default_value.empty() || settings_.is_default(key))
      set_text(key, text, Origin::environment, name);
  }

  // An unknown variable causes only a warning, because the environment is shared with other
  // programs and versions. That of a misspelt setting was meant for this program, which would
  // otherwise run with the default, such as a new SQLite file instead of the database.
  void find_unknown_variables() {
    std::vector<std::string> known;
    for (const Key& key : sources_.keys) known.push_back(environment_name(key.name));
    for (const std::string& name : sources_.variables) {
      if (!name.starts_with("GOAKTD_") || name == "GOAKTD_CONFIG") continue;
      const bool is_known = std::ranges::any_of(
          known, [&](const std::string& one) { return name == one || name == one + "_FILE"; });
      if (is_known || is_of_kubernetes_service(name, sources_)) continue;
      const std::string near = nearest_variable(name, known);
      auto& diagnostics = near.empty() || sources_.permissive ? settings_.warnings_ : errors_;
      diagnostics.push_back(
          {name, "unknown variable" + (near.empty() ? "" : "; did you mean " + near + "?")});
    }
  }

  void read_flag(const std::string& name, const std::string& text) {
    const Key* key = sources_.keys.find(name);
    if (key == nullptr) {
      errors_.push_back({"--" + name, "unknown setting" + did_you_mean(sources_.keys, name)});
      mistyped_keys_.insert(sources_.keys.nearest(name));
      return;
    }
    // A flag for a list or a map may occur several times. Each occurrence adds items.
    const auto& before = settings_.value(*key);
    const bool adds = (has_items(*key) || key->type == KeyType::tables) &&
                      before.origin == Origin::flag && !before.text.empty();
    set_text(*key, adds ? before.text + "," + text : text, Origin::flag, "--" + name);
  }

  Result<Settings> error() const {
    return fail(is_denied_ ? ErrorCode::permission_denied : ErrorCode::invalid_argument,
                to_text(errors_));
  }

  const Sources& sources_;
  const Environment environment_;
  Settings settings_{sources_.keys};
  std::vector<Diagnostic> errors_;
  std::set<std::string, std::less<>> invalid_keys_;
  // The keys that unknown ones probably stand for.
  std::set<std::string, std::less<>> mistyped_keys_;
  // Set if a file could not be read. Its settings are unknown, so combinations are not checked.
  bool is_incomplete_ = false;
  bool is_denied_ = false;
};

Result<Settings> Settings::load(const Sources& sources) {
  return Loader(sources).load();
}

std::optional<Settings> Settings::load_valid(const Sources& sources,
                                             std::set<std::string, std::less<>>& invalid_keys) {
  return Loader(sources).load_valid(invalid_keys);
}

}  // namespace goakt::config
