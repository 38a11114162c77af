#include "completion.h"

#include "command.h"
#include "exit_codes.h"
#include "flag_rules.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/grain_id.h"
#include "node_flag.h"
#include "output/text.h"
#include "requests/node_responses.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <sstream>

namespace goaktctl {

namespace {

namespace fs = std::filesystem;

// The endpoint waits for other members for a part of this time, and then responds without them.
constexpr std::chrono::milliseconds kNodeTimeout{250};
// For all requests of one completion.
constexpr std::chrono::milliseconds kFetchTime{500};
constexpr std::size_t kMaxCandidatesOfCluster = 500;
constexpr std::chrono::seconds kCacheTime{5};

struct Candidate {
  std::string value;
  std::string description;
};

struct Candidates {
  std::vector<Candidate> list;
  bool files = false;
  bool no_space = false;
};

// A list of the admin API that provides candidates.
struct Source {
  const char* name;  // as in Flag::completes; without "@", the noun of the schema
  const char* target;
  const char* description;   // path of the description
  bool is_per_node = false;  // the list of the cluster is the union of those of its members
};

constexpr Source kSources[] = {
    {"@actor", "/v1/actors?limit=50", "actorKind", true},
    {"@grain", "/v1/grains?limit=50", "state", true},
    {"@kind", "/v1/kinds", "from"},
    {"@type", "/v1/types?limit=200", "from"},
    {"@node", "/v1/nodes", "state"},
    {"@dc", "/v1/dcs", "state"},
    {"@op", "/v1/operations?limit=50", "type"},
    {"@schedule", "/v1/schedules?limit=50", "target"},
    {"@topic", "/v1/topics", "subscribers"},
    {"@data", "/v1/data?limit=50", "type"},
    {"@deadletter", "/v1/deadletters?limit=50", "type"},
    {"@projection", "/v1/projections", "status"},
    {"@state", "/v1/state/actors?limit=50", "type"},
    {"@message", "/v1/state/messages?limit=50&fields=id,messageType", "messageType"},
};

// The description of each member is its zone.
constexpr Source kZonesOfNodes{"@node", "/v1/nodes?fields=id,name,nodeZone", "nodeZone"};
constexpr Source kGrainKinds{"@kind", "/v1/kinds?type=grain", "from"};

// The shell quotes a candidate. But that does not help an id that would be taken for a flag or for
// a word of `-o name`, or that cannot be printed.
std::string candidate_word(const Schema& schema, const Json& item) {
  const std::string id = id_of(schema, item);
  const std::string noun = schema.noun == "state" ? "grain" : schema.noun;
  const bool is_misread = id.starts_with('-') || id.starts_with('[') ||
                          id.starts_with(noun + "/") || id.starts_with(noun + "%/") ||
                          printable(id) != id;
  return is_misread ? goakt::name_word(noun, id) : id;
}

// Fetches candidates for shell completion, such as actor names, from a node. Errors result in an
// empty list and are not printed, because they would disturb the command line being edited.
class CandidateFetcher {
 public:
  explicit CandidateFetcher(const GivenFlags& given) : session_(with_quiet(given)) {
    ready_ = !session_.prepare(/*sends_requests=*/true).has_value();
  }

  const ContextFile& contexts() const { return session_.contexts(); }

  std::vector<Candidate> fetch(const Source& source, const std::string& prefix) {
    if (!ready_) return {};
    Query query(session_.with_node(source.target));
    const std::string_view name = source.name;
    if (name == "@actor" || name == "@grain" || name == "@type" || name == "@state" ||
        name == "@data")
      query.add("prefix", prefix);
    const bool asks_all = source.is_per_node && session_.node().empty();
    if (asks_all) query.add("nodes", "all");
    const fs::path cache = cache_file(query.target());
    if (auto cached = read_cache(cache)) return *cached;
    auto document = get(query.target());
    if (!document) return {};
    if (asks_all) {
      std::vector<Json> items = NodeResponses::of(*document).items();
      items.resize(std::min(items.size(), kMaxCandidatesOfCluster));
      document->set("items", std::move(items));
    }
    std::vector<Candidate> list;
    const Schema& schema = schema_of(name.substr(1));
    for (const Json& item : document->items("items"))
      if (item.find(schema.key))
        list.push_back({candidate_word(schema, item), item.text(source.description)});
    write_cache(cache, list);
    return list;
  }

  // Returns the message types that an actor or grain handles. Returns nothing if it takes any
  // type, or if its kind is unknown.
  std::optional<std::vector<Candidate>> fetch_handled_types(const std::string& receiver) {
    const auto kind = ready_ ? kind_of(from_name_word("@receiver", receiver)) : std::nullopt;
    if (!kind || kind->items("accepts").empty()) return std::nullopt;
    std::vector<Candidate> list;
    for (const Json& type : kind->items("accepts")) {
      const std::string name = type.text();
      if (name == "goakt::UnknownMessage") return std::nullopt;
      // The command line cannot send a C++ type.
      if (name.find("::") == std::string::npos) list.push_back({name, kind->text("name")});
    }
    return list;
  }

 private:
  std::optional<Json> get(const std::string& target) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
        deadline_ - std::chrono::steady_clock::now());
    if (left.count() <= 0) return std::nullopt;
    auto client = session_.new_client(std::min(left, kNodeTimeout));
    auto document = Session::parse(client.get(target));
    if (!document) return std::nullopt;
    return *std::move(document);
  }

  // As for commands, A/B is a grain if A is a kind of grains.
  std::optional<Json> kind_of(const std::string& name) {
    const goakt::GrainId grain(plain_grain_id(name));
    if (plain_name(name) == name && !is_actor_address(name) && grain.validate()) {
      auto kind = get(item_target("/v1/kinds", grain.kind()));
      if (is_grain_text(name) || (kind && kind->text("type") == "grain")) return kind;
    }
    const auto actor = get(session_.with_node(actor_target(name)));
    if (!actor || actor->text("actorKind").empty()) return std::nullopt;
    return get(item_target("/v1/kinds", actor->text("actorKind")));
  }

  static GivenFlags with_quiet(GivenFlags given) {
    given["quiet"] = {"true"};
    given["retries"] = {"0"};
    for (const char* key : {"output", "jq", "verbose", "insecure-skip-verify"}) given.erase(key);
    return given;
  }

  fs::path cache_file(const std::string& target) const {
    const char* base = std::getenv("XDG_CACHE_HOME");
    const fs::path folder =
        (base && *base ? fs::path(base) : fs::path(goakt::resolve_path("~/.cache"))) / "goaktctl";
    std::string key = session_.context_name() + "\n" + session_.datacenter() + "\n" + target;
    for (const std::string& url : session_.settings().at("endpoints").values) key += "\n" + url;
    return folder / ("names-" + std::to_string(std::hash<std::string>{}(key)));
  }

  static std::optional<std::vector<Candidate>> read_cache(const fs::path& file) {
    std::error_code failed;
    const auto written = fs::last_write_time(file, failed);
    if (failed || fs::file_time_type::clock::now() - written > kCacheTime) return std::nullopt;
    std::istringstream in(goakt::read_text_file(file).value_or(""));
    std::vector<Candidate> list;
    for (std::string line; std::getline(in, line);) {
      const auto tab = line.find('\t');
      list.push_back({line.substr(0, tab), tab == std::string::npos ? "" : line.substr(tab + 1)});
    }
    return list;
  }

  static void write_cache(const fs::path& file, const std::vector<Candidate>& list) {
    std::error_code ignored;
    fs::create_directories(file.parent_path(), ignored);
    std::ofstream out(file);
    for (const Candidate& each : list)
      out << printable(each.value) << '\t' << printable(each.description) << '\n';
  }

  Session session_;
  bool ready_ = false;
  const std::chrono::steady_clock::time_point deadline_ =
      std::chrono::steady_clock::now() + kFetchTime;
};

class Completer {
 public:
  explicit Completer(std::vector<std::string> words)
      : commands_(all_commands()), words_(std::move(words)) {
    if (!words_.empty() && words_.front() == "--") words_.erase(words_.begin());
    if (words_.empty()) words_.emplace_back();
    last_ = std::move(words_.back());
    words_.pop_back();
  }

  Candidates run() {
    parse_words();
    if (!pending_.empty()) {
      offer_value(last_);
    } else if (last_.starts_with("-") && !after_dashes_) {
      const auto equals = last_.find('=');
      if (equals != std::string::npos)
        offer_value_of(last_.substr(0, equals), last_.substr(0, equals + 1),
                       last_.substr(equals + 1));
      else
        offer_flags();
    } else if (command_) {
      offer_argument();
    } else {
      offer_words();
    }
    std::erase_if(out_.list, [&](const Candidate& each) { return !each.value.starts_with(last_); });
    return std::move(out_);
  }

 private:
  // Parses the complete words: finds the command, collects its arguments and finds out whether the
  // last word is the value of a flag.
  void parse_words() {
    for (const std::string& word : words_) {
      if (!pending_key_.empty()) {
        given_[pending_key_].push_back(word);
        pending_key_.clear();
        pending_.clear();
        continue;
      }
      if (!pending_.empty()) {
        pending_.clear();
        continue;
      }
      if (word == "--") {
        after_dashes_ = true;
      } else if (word.starts_with('-') && !after_dashes_) {
        take_flag(word);
      } else if (!command_) {
        take_word(word);
      } else {
        arguments_.push_back(word);
      }
    }
  }

  void take_word(const std::string& word) {
    for (const Command& command : commands_) {
      const bool is_word = noun_.empty() && command.verb.empty() && command.noun == word;
      const bool is_verb = !noun_.empty() && command.noun == noun_ && command.verb == word;
      if (is_word || is_verb) {
        command_ = &command;
        return;
      }
    }
    if (noun_.empty()) noun_ = word;
  }

  void take_flag(const std::string& word) {
    const auto equals = word.find('=');
    const std::string name = word.substr(0, equals);
    for (const SettingRow& row : setting_rows()) {
      if (!has_name(row.flags, name)) continue;
      const bool has_value = row.kind != SettingKind::toggle && row.kind != SettingKind::count;
      if (has_value && equals != std::string::npos)
        given_[row.key].push_back(word.substr(equals + 1));
      if (has_value && equals == std::string::npos) {
        pending_ = *row.completes ? row.completes : "@nothing";
        pending_key_ = row.key;
      }
      return;
    }
    if (!command_ || equals != std::string::npos) return;
    for (const Flag& flag : command_->flags)
      if (has_name(flag.names, name) && !std::holds_alternative<bool*>(flag.target))
        pending_ = flag.completes.empty() ? "@nothing" : std::string(flag.completes);
  }

  static bool has_name(std::string_view names, const std::string& name) {
    return names == name || names.starts_with(name + ",") || names.ends_with("," + name);
  }

  void offer_value_of(const std::string& name, const std::string& lead, const std::string& begun) {
    take_flag(name);
    if (pending_.empty()) return;
    offer_value(begun);
    for (Candidate& each : out_.list) each.value.insert(0, lead);
  }

  void offer_value(const std::string& begun) {
    offer(pending_, begun);
    if (pending_key_ != "node" || !command_ || !takes_several_nodes(*command_)) return;
    const auto comma = begun.rfind(',');
    if (comma == std::string::npos) return add("all", "all members of the cluster");
    for (Candidate& each : out_.list) each.value.insert(0, begun, 0, comma + 1);
  }

  void add(std::string_view value, std::string_view description = {}) {
    out_.list.push_back({std::string(value), std::string(description)});
  }

  void offer_words() {
    std::set<std::string_view> seen;
    for (const Command& command : commands_) {
      if (command.is_hidden()) continue;
      if (!noun_.empty()) {
        if (command.noun == noun_ && !command.verb.empty()) add(command.verb, command.summary);
        continue;
      }
      if (seen.insert(command.noun).second)
        add(command.noun, command.verb.empty() ? command.summary : about_noun(command.noun));
    }
  }

  void offer_flags() {
    if (command_)
      for (const Flag& flag : command_->flags)
        if (!flag.is_argument()) add(long_name(flag.names), flag.help);
    for (const SettingRow& row : setting_rows())
      if (!command_ || applies(row, command_->uses())) add(long_name(row.flags), row.help);
    add("--help", "show examples and flags");
    if (!command_ && noun_.empty()) add("--version", "show the version of goaktctl");
  }

  void offer_argument() {
    std::size_t at = 0;
    for (const Flag& flag : command_->flags) {
      if (!flag.is_argument()) continue;
      const bool many = std::holds_alternative<std::vector<std::string>*>(flag.target);
      if (at == arguments_.size() || (many && at < arguments_.size())) {
        if (!flag.completes.empty()) offer(std::string(flag.completes), last_);
        if (many && flag.completes == "@node")
          std::erase_if(out_.list, [this](const Candidate& each) {
            return std::ranges::count(arguments_, each.value) != 0;
          });
        return;
      }
      ++at;
    }
  }

  // Returns the actor or grain that the first argument names, or null if there is none.
  const std::string* receiver() const {
    if (arguments_.empty()) return nullptr;
    const auto first = std::ranges::find_if(command_->flags, &Flag::is_argument);
    const bool is_receiver = first != command_->flags.end() && first->completes == "@receiver";
    return is_receiver ? &arguments_.front() : nullptr;
  }

  // "a|b" or "@actor".
  void offer(const std::string& what, const std::string& begun) {
    if (what == "@file" || what == "@directory") {
      out_.files = true;
      return;
    }
    if (!what.starts_with('@')) {
      std::string_view rest = what;
      while (!rest.empty()) {
        const auto bar = rest.find('|');
        const std::string word(rest.substr(0, bar));
        add(word);
        rest.remove_prefix(bar == std::string_view::npos ? rest.size() : bar + 1);
      }
      return;
    }
    if (what == "@target") {
      offer_target(begun);
      return;
    }
    if (what == "@receiver") {
      offer_receiver(begun);
      return;
    }
    CandidateFetcher& fetcher = fetcher_ ? *fetcher_ : fetcher_.emplace(given_);
    if (what == "@context") {
      for (const Context& context : fetcher.contexts().contexts) add(context.name);
      return;
    }
    if (const std::string* const to = what == "@type" ? receiver() : nullptr) {
      if (auto types = fetcher.fetch_handled_types(*to)) {
        out_.list = *std::move(types);
        return;
      }
    }
    // An id begins with a kind, whether or not that has active grains.
    const bool begins_id = what == "@grain" && begun.find('/') == std::string::npos;
    if (begins_id || what == "@grain-kind") {
      for (const Candidate& kind : fetcher.fetch(kGrainKinds, begun))
        add(kind.value + (begins_id ? "/" : ""), kind.description);
      out_.no_space = begins_id;
      return;
    }
    if (what == "@node-zone") {
      std::set<std::string> zones;
      for (const Candidate& member : fetcher.fetch(kZonesOfNodes, begun))
        zones.insert(member.description);
      for (const std::string& zone : zones)
        if (!zone.empty()) add(zone);
      return;
    }
    for (const Source& source : kSources)
      if (what == source.name)
        for (Candidate& each : fetcher.fetch(source, begun)) out_.list.push_back(std::move(each));
    if (what == "@node") add("self", "the node that the endpoint belongs to");
  }

  // Actors and grains. A kind is only the beginning of a grain's id, so no space follows it.
  void offer_receiver(const std::string& begun) {
    const auto has_match = [&] {
      return std::ranges::any_of(
          out_.list, [&](const Candidate& each) { return each.value.starts_with(begun); });
    };
    offer("@actor", begun);
    const bool has_actors = has_match();
    offer("@grain", begun);
    out_.no_space = out_.no_space && !has_actors && has_match();
  }

  void offer_target(const std::string& begun) {
    const auto slash = begun.find('/');
    if (slash == std::string::npos) {
      for (const char* word : {"actor/", "grain/", "node/", "op/", "nodes", "cluster", "endpoint"})
        add(word);
      out_.no_space = true;
      return;
    }
    const std::string lead = begun.substr(0, slash + 1);
    offer("@" + begun.substr(0, slash), begun.substr(slash + 1));
    for (Candidate& each : out_.list) each.value.insert(0, lead);
  }

  std::vector<Command> commands_;
  std::vector<std::string> words_;
  std::string last_;
  std::string noun_;
  const Command* command_ = nullptr;
  std::vector<std::string> arguments_;
  bool after_dashes_ = false;
  std::string pending_;      // the candidates of the flag whose value is being completed
  std::string pending_key_;  // its key if it is a global flag, which may select another node
  GivenFlags given_;
  std::optional<CandidateFetcher> fetcher_;  // created when it is first needed
  Candidates out_;
};

}  // namespace

int complete(std::vector<std::string> words) {
  const Candidates found = Completer(std::move(words)).run();
  std::string out;
  for (const Candidate& each : found.list)
    out += printable(each.value) + "\t" + printable(each.description) + "\n";
  out += found.files ? ":files\n" : found.no_space ? ":nospace\n" : ":none\n";
  write_stdout(out);
  return Session(GivenFlags()).finish_output().value_or(Exit::ok);
}

}  // namespace goaktctl
