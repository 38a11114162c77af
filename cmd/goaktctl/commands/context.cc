#include "command.h"
#include "commands/secrets.h"
#include "contexts.h"
#include "exit_codes.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/replace_file.h"
#include "goakt/base/text.h"
#include "output/text.h"
#include "session.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>

namespace goaktctl {

namespace {

Json context_document(const ContextFile& file, const Context& context) {
  Json document = {{"kind", "Context"}, {"name", context.name}};
  document["current"] = context.name == file.current;
  for (const auto& [key, values] : context.values) {
    if (key == "token")
      document[key] = "<masked>";
    else if (key == "endpoints")
      document[key] = values;
    else if (!values.empty())
      document[key] = values.back();
  }
  if (document.find("endpoints")) mask_secrets(document["endpoints"]);
  return document;
}

struct Changed {
  std::string context;  // its name
  std::string text;     // "added context prod"
};

// Changes the file and describes the change, or returns the exit code of an error.
using Change = std::function<int(ContextFile& file, Changed& changed)>;

// Locks the file and reads it again, so that the changes of commands that run at the same time are
// all kept. Then writes it and prints what has changed.
int change_contexts(Session& session, const Change& change) {
  const std::string path = session.contexts().path;
  if (!session.settings().on("dry-run")) {
    std::error_code ignored;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  }
  const goakt::FileLock lock(path);
  ContextFile file;
  std::string error;
  if (!read_contexts(path, file, error)) return session.usage(error);
  Changed changed;
  if (const int exit = change(file, changed); exit != Exit::ok) return exit;
  if (const auto planned = session.print_plan(
          "context.write", path, "would write " + path + ": " + printable(changed.text)))
    return *planned;
  if (!write_contexts(file, error)) return session.fail(Exit::failed, "failed", error);
  session.info(changed.text);
  if (session.out().is_table()) return Exit::ok;
  const Context* const context = file.find(changed.context);
  session.out().object(schema_of("context"),
                       context ? context_document(file, *context)
                               : Json{{"name", changed.context}, {"state", "removed"}});
  return Exit::ok;
}

int context_not_found(Session& session, const ContextFile& file, const std::string& name) {
  std::vector<std::string> known;
  for (const Context& context : file.contexts) known.push_back(context.name);
  const std::string near = goakt::nearest(name, known);
  return session.fail(
      Exit::not_found, "context-not-found", "context " + in_quotes(name) + " does not exist",
      near.empty() ? "list contexts with: goaktctl context list" : "did you mean " + near + "?");
}

int list_contexts(Session& session) {
  std::vector<Json> rows;
  for (const Context& context : session.contexts().contexts)
    rows.push_back(context_document(session.contexts(), context));
  session.out().list(schema_of("context"), rows);
  if (session.out().is_plain_table())
    session.info("# " + session.contexts().path +
                 (session.contexts().exists ? "" : " (does not exist)"));
  return Exit::ok;
}

int show_context(Session& session, const std::string& name) {
  const ContextFile& file = session.contexts();
  const std::string wanted = name.empty() ? session.context_name() : name;
  if (wanted.empty())
    return session.fail(Exit::not_found, "context-not-found", "no context is selected",
                        "add one with: goaktctl context set NAME endpoints=URL");
  const Context* context = file.find(wanted);
  if (!context) return context_not_found(session, file, wanted);
  if (session.out().is_plain_table()) {
    const Json document = context_document(file, *context);
    for (const auto& [key, value] : document.members()) {
      if (key == "kind") continue;
      std::string head = key + ":";
      head.resize(16, ' ');
      session.out().raw(head + printable(cell_text(value)) + "\n");
    }
  } else {
    session.out().object(schema_of("context"), context_document(file, *context));
  }
  return Exit::ok;
}

int use_context(Session& session, const std::string& name) {
  return change_contexts(session, [&](ContextFile& file, Changed& changed) -> int {
    const std::string wanted = name == "-" ? file.previous : name;
    if (wanted.empty()) return session.usage("there is no previous context");
    if (!file.find(wanted)) return context_not_found(session, file, wanted);
    if (wanted != file.current) {
      file.previous = file.current;
      file.current = wanted;
    }
    changed = {wanted, "switched to context " + wanted};
    return Exit::ok;
  });
}

bool names_path(const std::string& key) {
  return std::ranges::any_of(setting_rows(), [&](const SettingRow& row) {
    const std::string_view type = row.completes;
    return row.key == key && (type == "@file" || type == "@directory");
  });
}

// Applies "KEY=VALUE" to the context; an empty value removes the key. Returns an error if the key
// or the value is invalid.
std::optional<std::string> set_value(Context& context, const std::string& pair) {
  const auto equals = pair.find('=');
  const std::string key = pair.substr(0, equals);
  const auto& keys = context_keys();
  if (equals == std::string::npos) return "each setting must have the form KEY=VALUE";
  if (std::find(keys.begin(), keys.end(), key) == keys.end()) {
    const std::string near = goakt::nearest(key, keys);
    return "unknown key " + in_quotes(key) + (near.empty() ? "" : "; did you mean " + near + "?");
  }
  const std::string value = pair.substr(equals + 1);
  if (!goakt::is_plain_text(value)) return key + " must be UTF-8 text";
  if (value.empty()) {
    context.values.erase(key);
    return std::nullopt;
  }
  if (key == "endpoints") {
    auto parsed = goakt::admin::parse_endpoints(goakt::split_list(value));
    if (!parsed) return parsed.error().message();
    context.values[key] = goakt::split_list(value);
    return std::nullopt;
  }
  if (key == "confirm")
    if (auto error = confirm_mode_error(value)) return error;
  // A context is used from any working directory.
  std::error_code ignored;
  const bool is_relative = names_path(key) && !value.starts_with('~');
  context.values[key] = {is_relative ? std::filesystem::absolute(value, ignored).string() : value};
  const auto no_variables = [](const char*) { return std::nullopt; };
  return Settings::resolve({}, no_variables, &context).error();
}

int apply(Session& session, Context& context, const std::vector<std::string>& pairs) {
  for (const std::string& pair : pairs)
    if (const auto error = set_value(context, pair)) return session.usage(*error);
  return Exit::ok;
}

std::optional<int> check_context_name(Session& session, const std::string& name) {
  // With "=", it is the first setting of a command line that lacks the name.
  if (goakt::is_plain_text(name) && name != "-" &&
      name.find_first_of(" \t\n\"=") == std::string::npos)
    return std::nullopt;
  return session.usage("that is not a valid context name (no spaces, quotes or =, not -)");
}

int set_context(Session& session, const std::string& name, const std::vector<std::string>& pairs) {
  if (const auto exit = check_context_name(session, name)) return *exit;
  return change_contexts(session, [&](ContextFile& file, Changed& changed) -> int {
    const bool is_new = file.find(name) == nullptr;
    if (is_new) file.contexts.push_back({name, {}});
    if (is_new && file.current.empty()) file.current = name;
    changed = {name, (is_new ? "added context " : "changed context ") + name};
    return apply(session, *file.find(name), pairs);
  });
}

int rename_context(Session& session, const std::string& name, const std::string& to) {
  if (const auto exit = check_context_name(session, to)) return *exit;
  return change_contexts(session, [&](ContextFile& file, Changed& changed) -> int {
    Context* const context = file.find(name);
    if (!context) return context_not_found(session, file, name);
    if (file.find(to))
      return session.fail(Exit::conflict, "already-exists",
                          "context " + in_quotes(to) + " already exists");
    context->name = to;
    if (file.current == name) file.current = to;
    if (file.previous == name) file.previous = to;
    changed = {to, "renamed context " + name + " to " + to};
    return Exit::ok;
  });
}

int remove_context(Session& session, const std::string& name) {
  if (!session.contexts().find(name)) return context_not_found(session, session.contexts(), name);
  if (const auto exit = session.confirm("Remove context " + name, name)) return *exit;
  return change_contexts(session, [&](ContextFile& file, Changed& changed) -> int {
    std::erase_if(file.contexts, [&](const Context& context) { return context.name == name; });
    if (file.current == name) file.current.clear();
    if (file.previous == name) file.previous.clear();
    changed = {name, "removed context " + name};
    return Exit::ok;
  });
}

int show_effective_settings(Session& session) {
  std::vector<Json> rows;
  for (const SettingRow& row : setting_rows()) {
    const Setting& setting = session.settings().at(row.key);
    std::string value;
    for (const std::string& each : setting.values) value += (value.empty() ? "" : ",") + each;
    if (std::string_view(row.key) == "token" && !value.empty()) value = "<masked>";
    std::string origin = origin_word(setting.origin);
    if (setting.origin == Origin::context) origin += " " + session.context_name();
    if (setting.origin == Origin::environment) origin += std::string(" ") + row.variable;
    rows.push_back({{"key", row.key}, {"value", value}, {"origin", origin}});
  }
  session.out().list(schema_of("setting"), rows);
  return Exit::ok;
}

}  // namespace

std::vector<Command> context_commands() {
  struct Options {
    std::string name, to;
    std::vector<std::string> pairs;
    bool effective = false;
  };

  auto o = std::make_shared<Options>();
  const Flag name = {"NAME", &o->name, "name of the context", true, "@context"};
  return {
      {
          .noun = "context",
          .verb = "list",
          .summary = "List contexts",
          .examples = {"goaktctl context list"},
          .run = list_contexts,
      },
      {
          .noun = "context",
          .verb = "show",
          .summary = "Show a context (default: the current one), or the effective settings",
          .examples = {"goaktctl context show prod", "goaktctl context show --effective"},
          .flags = {{"NAME", &o->name, "name of the context", false, "@context"},
                    {"--effective", &o->effective, "show the value and origin of every setting"}},
          .alternatives = {{"NAME"}, {"--effective"}},
          .run = [o](Session& session) -> int {
            return o->effective ? show_effective_settings(session) : show_context(session, o->name);
          },
          .exits = {Exit::not_found},
          .adjust =
              [o](Uses& uses) {
                uses.selects_context = o->name.empty();
                uses.shows_settings = o->effective;
              },
      },
      {
          .noun = "context",
          .verb = "use",
          .summary = "Switch to a context; - switches to the previous one",
          .examples = {"goaktctl context use prod", "goaktctl context use -"},
          .flags = {name},
          .run = [o](Session& session) -> int { return use_context(session, o->name); },
          .exits = {Exit::not_found},
          .writes_file = true,
          .prints = Prints::names,
      },
      {
          .noun = "context",
          .verb = "set",
          .summary = "Change settings of a context, which is added if it does not exist",
          .examples = {"goaktctl context set prod endpoints=https://n1.example:4258 "
                       "token-file=~/.config/goaktctl/prod.token",
                       "goaktctl context set prod confirm=type-name color-hint=red"},
          .flags = {name, {"PAIR", &o->pairs, "setting KEY=VALUE; an empty value removes the key"}},
          .run = [o](Session& session) -> int { return set_context(session, o->name, o->pairs); },
          .writes_file = true,
          .prints = Prints::names,
          .usage_hint = "write the settings of a context as KEY=VALUE, for example endpoints=URL",
      },
      {
          .noun = "context",
          .verb = "rename",
          .summary = "Rename a context",
          .examples = {"goaktctl context rename prod prod-eu"},
          .flags = {name, {"TO", &o->to, "new name of the context", true}},
          .run = [o](Session& session) -> int { return rename_context(session, o->name, o->to); },
          .exits = {Exit::not_found, Exit::conflict},
          .writes_file = true,
          .prints = Prints::names,
      },
      {
          .noun = "context",
          .verb = "remove",
          .summary = "Remove a context",
          .examples = {"goaktctl context remove prod -y"},
          .flags = {name},
          .run = [o](Session& session) -> int { return remove_context(session, o->name); },
          .exits = {Exit::not_found},
          .writes_file = true,
          .prints = Prints::names,
      },
  };
}

}  // namespace goaktctl
