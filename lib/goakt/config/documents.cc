#include "goakt/config/documents.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/config/actors.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/toml_text.h"
#include "goakt/config/topology.h"

#include <utility>

namespace goakt::config {

namespace {

constexpr std::string_view kActorExample =
    "#   Instead, each actor can have a section of its own, at the end of this file:\n"
    "#     [[actors]]\n"
    "#     name = \"ledger\"\n"
    "#     kind = \"shop.ledger\"\n";

// Doubles each $, which would otherwise start a variable.
std::string toml_setting(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped.append(c == '$' ? 2 : 1, c);
  return toml_string(escaped);
}

std::string toml_from_json(const Json& json) {
  if (json.is_string()) return toml_setting(json.text());
  std::string items;
  for (const Json& item : json.items()) items += (items.empty() ? "" : ", ") + toml_from_json(item);
  for (const auto& [name, value] : json.members())
    items += (items.empty() ? "" : ", ") + toml_key(name) + " = " + toml_from_json(value);
  if (json.is_array()) return "[" + items + "]";
  return json.is_object() ? "{" + items + "}" : json.dump();
}

// Converts a value from the syntax of flags to TOML. For a list or a map, `parts` are its items.
std::string toml_value(const Key& key, const std::string& text,
                       const std::vector<std::string>& parts) {
  switch (key.type) {
    case KeyType::number:
    case KeyType::real:
    case KeyType::flag:
      return text.empty() || text == kAutoValue ? toml_string(text) : text;
    case KeyType::list: {
      std::string items;
      for (const std::string& item : parts)
        items += (items.empty() ? "" : ", ") + toml_setting(item);
      return "[" + items + "]";
    }
    case KeyType::map: {
      std::string items;
      for (const auto& [name, value] :
           parse_map(parts).value_or(std::vector<std::pair<std::string, std::string>>()))
        items += (items.empty() ? "" : ", ") + toml_key(name) + " = " + toml_setting(value);
      return "{" + items + "}";
    }
    case KeyType::table:
      return toml_from_json(Json::parse(text).value_or(Json::object()));
    case KeyType::tables: {
      std::string items;
      const Json tables = Json::parse("[" + text + "]").value_or(Json());
      for (const Json& item : tables.items()) items += "\n  " + toml_from_json(item) + ",";
      return items.empty() ? "[]" : "[" + items + "\n]";
    }
    default:
      return toml_setting(text);
  }
}

std::string toml_default(const Key& key) {
  return toml_value(key, std::string(key.default_value), split_list(key.default_value));
}

// Describes the valid values: "number from 1 to 64", "duration, or off".
std::string type_text(const Key& key) {
  const auto range = [&](const char* what) {
    return std::string(what) + " from " + std::to_string(key.min) + " to " +
           std::to_string(key.max);
  };
  std::string text;
  switch (key.type) {
    case KeyType::text:
      if (key.choices.empty()) text = "string";
      break;
    case KeyType::number:
      text = range("number");
      break;
    case KeyType::real:
      text = range("decimal number");
      break;
    case KeyType::flag:
      text = "true or false";
      break;
    case KeyType::duration:
      text = "duration";
      break;
    case KeyType::size:
      text = "size";
      break;
    case KeyType::list:
      text = "list of strings";
      break;
    case KeyType::map:
      text = "table of strings";
      break;
    case KeyType::table:
      text = "table";
      break;
    case KeyType::tables:
      text = "list of tables";
      break;
  }
  std::string words;
  for (const std::string& word : choices_of(key)) words += (words.empty() ? "" : ", ") + word;
  if (!words.empty()) text += (text.empty() ? "one of " : ", or ") + words;
  return text;
}

// Lists the special properties of a key: "reload, secret".
std::string marks(const Key& key) {
  std::string text;
  const auto add = [&](const char* mark) {
    text += (text.empty() ? "" : ", ") + std::string(mark);
  };
  if (key.reload) add("reload");
  if (key.secret) add("secret");
  if (key.cluster_only) add("cluster only");
  return text;
}

std::string section_doc(std::string_view section) {
  for (const auto& [name, doc] : {
           std::pair{"actors", "Actors that start with the node."},
           std::pair{"node", "This node."},
           std::pair{"system", "Actor system."},
           std::pair{"remoting", "Messages between nodes."},
           std::pair{"cluster", "Cluster membership and the distributed map."},
           std::pair{"discovery", "How members of a cluster find each other."},
           std::pair{"datacenter", "Connections between clusters in several datacenters."},
           std::pair{"etcd",
                     "The connection to etcd, for the actor registry, discovery and datacenters."},
           std::pair{"nats", "The connection to NATS, for discovery and datacenters."},
           std::pair{"state",
                     "The database of durable grains. Outside data.dir, create its store with "
                     "goaktd state init."},
           std::pair{"replication", "Replicated data."},
           std::pair{"tls", "TLS between nodes."},
           std::pair{"admin", "Admin API, which goaktctl uses."},
           std::pair{
               "api",
               "HTTP API for applications, with the tokens and certificates of the admin API."},
           std::pair{"log", "Log output."},
           std::pair{"tracing", "Export of traces to an OpenTelemetry collector."},
           std::pair{"http-client", "HTTP requests to other services."},
           std::pair{"data", "Persistent data."},
           std::pair{"plugins", "Plugins with actors and message types."},
           std::pair{"demo", "Built-in actors for trying the program."},
           std::pair{"shutdown", "Shutdown of the node."},
       })
    if (section == name) return doc;
  return "Settings of the application.";
}

// Returns "b.c" for the key "a.b.c", and "a" for "a".
std::string_view without_section(std::string_view key) {
  return key.substr(key.find('.') + 1);
}

// Returns the line with which a section begins in a TOML file. A key without a dot needs none.
std::string toml_head(std::string_view section) {
  return find_key(section) == nullptr ? "[" + std::string(section) + "]\n" : std::string();
}

// Calls `line(key)` for each key, and `head(section)` before the first key of each section.
template <class Head, class Line>
void for_each_key(const KeyTable& table, const Head& head, const Line& line) {
  std::string section;
  for (const Key& key : table) {
    if (section_of(key.name) != section) {
      section = section_of(key.name);
      head(section);
    }
    line(key);
  }
}

// Escapes the characters that have a meaning in troff.
std::string man_text(std::string_view text) {
  std::string safe;
  for (const char c : text) {
    if (c == '\\')
      safe += "\\e";
    else if (c == '-')
      safe += "\\-";
    else if ((c == '.' || c == '\'') && safe.empty())
      safe.append("\\&").append(1, c);
    else
      safe += c;
  }
  return safe;
}

// The settings with which the reference begins, in the order in which a deployment comes to need
// them.
constexpr KeyRef kEssentialKeys[] = {kSystemName,
                                     kPluginsLoad,
                                     kApiListen,
                                     kDataDir,
                                     kStateEngine,
                                     kStatePostgresUrl,
                                     kClusterEnabled,
                                     kClusterMinimumPeersQuorum,
                                     kDiscoveryProviders,
                                     kDiscoveryStaticHosts,
                                     kRemotingBind,
                                     kTlsCert,
                                     kTlsKey,
                                     kTlsCa,
                                     kAdminListen,
                                     kAdminTokenFile,
                                     kAdminTlsCert,
                                     kAdminTlsKey,
                                     kLogLevel,
                                     kTracingEndpoint};

constexpr const char* kMarkdownTableHead = "| key | default | description |\n|---|---|---|\n";

std::string markdown_row(const Key& key) {
  return "| `" + std::string(key.name) + "`" + (key.reload ? " ↻" : "") +
         (key.cluster_only ? " ○" : "") + " | `" + toml_default(key) + "` | " +
         std::string(key.doc) + "; " + type_text(key) + (key.secret ? "; never printed" : "") +
         " |\n";
}

std::string actors_as_markdown() {
  std::string out = R"(
Each actor has a section of its own in the file:

```toml
[[actors]]
name = "ledger"
kind = "shop.ledger"
passivate-after = "10m"
```

| option | description |
|---|---|
)";
  for (const Key& option : actor_options())
    out += "| `" + std::string(option.name) + "` | " + std::string(option.doc) + "; " +
           type_text(option) + " |\n";
  return out + R"(
[Running a node](../operate/cluster.md#actors-that-start-with-the-node) describes what happens in a cluster, and if an actor
does not start.
)";
}

}  // namespace

std::string defaults_as_toml(const KeyTable& table) {
  std::string out =
      "# Configuration of goaktd: all settings with their defaults.\n"
      "#\n"
      "# Durations: \"250ms\", \"5s\", \"1h30m\", or a number of seconds.\n"
      "# Sizes: \"64KiB\", \"16MiB\", or a number of bytes.\n"
      "# Strings may contain ${NAME} or ${NAME:-default} for environment variables; $$ is a single "
      "$.\n"
      "#\n"
      "# [reload]        A running node applies a changed value when it reloads (systemctl reload "
      "goaktd).\n"
      "# [secret]        The value is never printed.\n"
      "# [cluster only]  The setting has no effect unless cluster.enabled is true.\n";
  for_each_key(
      table,
      [&](std::string_view section) {
        out += "\n# " + section_doc(section) + "\n" + toml_head(section);
      },
      [&](const Key& key) {
        out += "# " + std::string(key.doc) + "; " + type_text(key);
        if (const std::string special = marks(key); !special.empty()) out += " [" + special + "]";
        out += "\n# " + std::string(without_section(key.name)) + " = " + toml_default(key) + "\n";
        if (key.type == KeyType::tables) out += kActorExample;
      });
  return out;
}

std::string settings_as_toml(const Settings& settings, const ShowOptions& options) {
  std::string out;
  std::string pending;
  const bool has_remoting = is_remoting_enabled(settings);
  for_each_key(
      settings.keys(), [&](std::string_view section) { pending = toml_head(section); },
      [&](const Key& key) {
        if (options.omit_defaults && settings.is_default(key)) return;
        if (!pending.empty()) out += (out.empty() ? "" : "\n") + std::exchange(pending, {});
        std::string text = is_auto(settings, key) ? std::string(kAutoValue) : settings.text(key);
        const auto parts = is_auto(settings, key) ? split_list(text)
                                                  : settings.get(TypedKey<KeyType::list>(key.name));
        if (options.has_demo_kinds && KeyRef(key) == kDemoKinds) text = "true";
        if (!has_remoting && implies_remoting(key) && settings.is_default(key)) out += "# ";
        out += std::string(without_section(key.name)) + " = " +
               (key.secret && !text.empty() ? toml_string(kHiddenSecret)
                                            : mask_credentials(toml_value(key, text, parts)));
        if (options.origin) {
          const std::string& place = settings.location(key);
          out += "  # " + (place.empty() ? std::string(to_string(settings.origin(key))) : place);
        }
        out += "\n";
      });
  return out;
}

std::string settings_as_json(const Settings& settings) {
  Json all = Json::object();
  // It has the members of a setting, so that a script can treat all entries alike.
  all["topology"]["value"] = to_string(topology_of(settings));
  all["topology"]["origin"] = "derived";
  for (const Key& key : settings.keys()) {
    const std::string& text = settings.text(key);
    auto& one = all[key.name];
    one["value"] =
        key.secret && !text.empty() ? std::string(kHiddenSecret) : mask_credentials(text);
    one["origin"] = to_string(settings.origin(key));
    if (!settings.location(key).empty()) one["place"] = settings.location(key);
  }
  return all.dump(2) + "\n";
}

std::string json_schema(const KeyTable& all) {
  const std::vector<std::string> string_or_number = {"string", "number"};
  const auto one_of = [&](const Key& key) {
    switch (key.type) {
      case KeyType::number:
        return Json{{"type", "integer"}, {"minimum", key.min}, {"maximum", key.max}};
      case KeyType::real:
        return Json{{"type", "number"}, {"minimum", key.min}, {"maximum", key.max}};
      case KeyType::flag:
        return Json{{"type", "boolean"}};
      case KeyType::duration:
      case KeyType::size:
        return Json{{"type", string_or_number}};
      case KeyType::list:
        return Json{{"type", "array"}, {"items", {{"type", string_or_number}}}};
      case KeyType::map:
      case KeyType::table:
        return Json{{"type", "object"}};
      case KeyType::tables:
        return Json{{"type", "array"}, {"items", {{"type", "object"}}}};
      case KeyType::text:
        break;
    }
    if (key.choices.empty()) return Json{{"type", "string"}};
    Json words = Json::array();
    for (const std::string& word : choices_of(key)) {
      words.push_back(word);
      if (word == "true" || word == "false") words.push_back(word == "true");
    }
    return Json{{"enum", std::move(words)}};
  };
  Json schema{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
              {"title", "Configuration of goaktd"},
              {"type", "object"},
              {"additionalProperties", false}};
  for (const Key& key : all) {
    Json* table = &schema;
    std::string_view rest = key.name;
    for (auto dot = rest.find('.'); dot != std::string_view::npos; dot = rest.find('.')) {
      table = &(*table)["properties"][rest.substr(0, dot)];
      if (table->is_null()) *table = Json{{"type", "object"}, {"additionalProperties", false}};
      rest.remove_prefix(dot + 1);
    }
    Json property = one_of(key);
    // As a string or an item of a list, "auto" is valid already.
    if (accepts_auto(key) && (key.type == KeyType::number || !key.choices.empty())) {
      Json forms = Json::array();
      forms.push_back(std::move(property));
      Json word = Json::object();
      word["const"] = kAutoValue;
      forms.push_back(std::move(word));
      property = Json::object();
      property["anyOf"] = std::move(forms);
    }
    property["description"] = key.doc;
    property["default"] = key.default_value;
    (*table)["properties"][rest] = std::move(property);
  }
  Json& actor = schema["properties"]["actors"]["items"];
  actor["required"] = std::vector<std::string>{"name", "kind"};
  actor["additionalProperties"] = false;
  for (const Key& option : actor_options()) {
    Json property = one_of(option);
    property["description"] = option.doc;
    actor["properties"][option.name] = std::move(property);
  }
  return schema.dump(2) + "\n";
}

std::string reference_as_markdown() {
  std::string out = R"(# Configuration of goaktd

<!-- Generated by `goaktd docs reference` from lib/goakt/config/node_keys.inc. Do not edit. -->

## The settings that most users need

A node needs no configuration. These 20 settings take an application from a laptop to a secured cluster. The sections further down
list all settings.

)";
  out += kMarkdownTableHead;
  for (const KeyRef key : kEssentialKeys) out += markdown_row(*find_key(key.name()));
  out += R"(
Marks in all tables:

- ↻ A running node applies a changed value when it reloads: `systemctl reload goaktd`, SIGHUP, or
  `POST /v1/nodes/self/reload`.
- ○ The setting has no effect unless `cluster.enabled` is true.

## Changing a setting

To change a setting, use a file, an environment variable or a flag. For the key
`admin.listen`:

| | |
|---|---|
| file | `listen = "127.0.0.1:4300"` in the table `[admin]` |
| variable | `GOAKTD_ADMIN_LISTEN=127.0.0.1:4300`, or `GOAKTD_ADMIN_LISTEN_FILE` with the path of a file that contains the value |
| flag | `--admin.listen 127.0.0.1:4300` |

Flags take precedence over variables, variables over files, and files over defaults. A short flag, such as
`--cluster`, must not contradict the flag that it stands for.

The configuration file is the one given with `-c`, otherwise `$GOAKTD_CONFIG`, otherwise `/etc/goaktd/goaktd.toml` if it
exists. Files in `conf.d` beside it (`*.toml`, `*.json`) are read afterwards in alphabetical order; later files override
single keys. A file whose name ends in `.json` contains the same keys as JSON.

| value | in files | in variables and flags |
|---|---|---|
| duration | `"250ms"`, `"5s"`, `"1h30m"`, or a number of seconds | `250ms` |
| size | `"64KiB"`, `"16MiB"`, or a number of bytes | `64KiB` |
| list | `["a", "b"]`; an item may contain commas | `a,b`, or one item on each line |
| text | `"1.10"`; only plain whole numbers need no quotes | `1.10` |
| path | relative to the directory of the configuration file, also in `conf.d` | relative to the working directory |
| table | `{a = "1", b = "2"}` | `a=1,b=2` |
| list of tables | `[{a = "1"}, {a = "2"}]`, or a section `[[KEY]]` for each table | `{"a": "1"},{"a": "2"}` |

In files, `${NAME}` and `${NAME:-default}` within strings are replaced by environment variables; `$$` is a single `$`.
A path may begin with `~/`. White space around an item, or around the content of a `_FILE`, is ignored. An empty variable does not erase a
value of a file, unless the default is not empty.

Files are UTF-8 within [these limits](limits.md#files). If one cannot be used, the node does not start, and a reload changes nothing.
A pipe is read once, and keeps its content for reloads.

| command | |
|---|---|
| `goaktd config check` | validates the configuration and lists all errors; with `--connect`, also tries the servers that a cluster needs |
| `goaktd config show --origin` | prints the effective configuration and where each value comes from |
| `goaktd config defaults` | prints a configuration file with all settings, to start from |
| `goaktd config schema` | prints a JSON Schema for editors |

A node that starts from the output of `goaktd config show` behaves like the one whose configuration was printed, once you have filled in
the secrets. If remoting is off, its settings are printed as comments, because setting any of them turns it on. `demo.kinds = "auto"`
has no effect in a file, so it is printed as `"true"` if it provides the demo kinds, except on PostgreSQL, where that would add a durable kind.

The first line of the output is a comment with the *topology* that follows from the settings: whether the node is standalone or part of a
cluster, where the actor registry is kept, and which *arbiter* decides a network partition. With `--json`, it is the member `topology`.
The log line `goaktd ready` names it too.

The following settings are `auto` unless you choose a value. The node then starts from the default in the tables below, and may adapt it: for
example, it takes a free port if the default one is in use. It never adapts a value that you have chosen, even if that equals the default.

)";
  for (const KeyRef key : auto_keys()) out += "- `" + key.name() + "`\n";
  for_each_key(
      KeyTable(),
      [&](std::string_view section) {
        out += "\n## " + std::string(section) + "\n\n" + section_doc(section) + "\n\n" +
               kMarkdownTableHead;
      },
      [&](const Key& key) {
        out += markdown_row(key);
        if (key.type == KeyType::tables) out += actors_as_markdown();
      });
  return out;
}

std::string reference_as_man_page() {
  std::string out;
  for_each_key(
      KeyTable(),
      [&](std::string_view section) {
        out += ".SS " +
               (find_key(section) == nullptr ? "[" + std::string(section) + "]"
                                             : std::string(section)) +
               "\n" + man_text(section_doc(section)) + "\n";
      },
      [&](const Key& key) {
        out += ".TP\n.B " + man_text(key.name) + "\n" + man_text(key.doc) + ".\n" +
               man_text(type_text(key)) + "; default " + man_text(toml_default(key));
        if (const std::string special = marks(key); !special.empty())
          out += "; " + man_text(special);
        out += ".\n";
        if (key.type != KeyType::tables) return;
        out += "Options of an actor:\n.RS\n";
        for (const Key& option : actor_options())
          out += ".TP\n.B " + man_text(option.name) + "\n" + man_text(option.doc) + "; " +
                 man_text(type_text(option)) + ".\n";
        out += ".RE\n";
      });
  return out;
}

}  // namespace goakt::config
