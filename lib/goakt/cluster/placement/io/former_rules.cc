#include "goakt/cluster/placement/io/former_rules.h"

#include "goakt/base/formats/json_struct.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/cluster/records/codec.h"
#include "goakt/cluster/records/io/crashes.h"
#include "goakt/cluster/records/records.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/records/rule_kinds.h"
#include "goakt/cluster/store/store.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <system_error>

namespace goakt::cluster {

namespace former_rules {

// -- The document

struct Policy {
  std::string strategy = "default";
  std::string role;
  std::vector<std::string> exclude;
  std::uint64_t version = 0;
};

struct FormerCordon : Cordon {};

struct Schedule : ScheduleRule {};

// The change that has last set a rule. Release 1.2 has none, and release 2.0 no revision.
struct Stamp {
  std::uint64_t time = 0;
  std::string writer;
  std::uint64_t revision = 0;
};

// The document includes the changes of a writer up to this time.
struct Writer {
  std::uint64_t changed = 0;
};

// The lock of a rebalance is left out, because all nodes have been stopped.
struct Document {
  std::map<std::string, Policy> policies;
  std::map<std::string, std::string> pins;
  std::map<std::string, int> weights;
  std::map<std::string, FormerCordon> cordons;
  std::map<std::string, Schedule> schedules;
  std::uint64_t revision = 0;
  // By scoped name.
  std::map<std::string, Stamp> stamps;
  std::map<std::string, Writer> writers;

  Stamp stamp_of(const std::string& rule) const {
    return stamps.contains(rule) ? stamps.at(rule) : Stamp();
  }
};

static void json_fields(Policy& policy, auto field) {
  field("strategy", policy.strategy);
  field("role", policy.role);
  field("exclude", policy.exclude);
  field("version", policy.version);
}

static void json_fields(FormerCordon& cordon, auto field) {
  field("reason", cordon.reason);
  field("by", cordon.by);
}

static void json_fields(Schedule& schedule, auto field) {
  field("target", schedule.target);
  field("at_ms", schedule.at_ms);
  field("every_ms", schedule.every_ms);
  field("cron", schedule.cron);
  field("zone", schedule.zone);
  field("is_paused", schedule.is_paused);
  field("type", schedule.type);
  field("raw", schedule.raw);
  field("meta", schedule.meta);
}

static void json_fields(Stamp& stamp, auto field) {
  field("time", stamp.time);
  field("writer", stamp.writer);
  field("revision", stamp.revision);
}

static void json_fields(Writer& writer, auto field) {
  field("changed", writer.changed);
}

static void json_fields(Document& document, auto field) {
  field("policies", document.policies);
  field("pins", document.pins);
  field("weights", document.weights);
  field("cordons", document.cordons);
  field("schedules", document.schedules);
  field("revision", document.revision);
  field("stamps", document.stamps);
  field("writers", document.writers);
}

// -- What it has stored in disguise

constexpr const char* kRollCordon = "cluster roll";

// Zone rules were entries of `exclude` that name no node.
static PlacementPolicy unpack_policy(const Policy& stored, const Stamp& stamp) {
  constexpr std::string_view kPreferred = "node-zone/prefer/", kExcluded = "node-zone/exclude/";
  PlacementPolicy policy{.strategy = parse_strategy(stored.strategy).value_or(Strategy::unset),
                         .role = stored.role,
                         .version = stored.version};
  // Up to release 2.0, `rr` was the default and had no effect.
  if (stamp.revision == 0 && policy.strategy == Strategy::round_robin)
    policy.strategy = Strategy::unset;
  for (const std::string& entry : stored.exclude) {
    if (entry.starts_with(kPreferred))
      policy.zones.prefer.push_back(entry.substr(kPreferred.size()));
    else if (entry.starts_with(kExcluded))
      policy.zones.exclude.push_back(entry.substr(kExcluded.size()));
    else if (entry == "node-zone/spread")
      policy.zones.spreads = true;
    else
      policy.exclude.push_back(entry);
  }
  return policy;
}

static records::Roll unpack_roll(const Cordon& cordon) {
  const Json fields = Json::parse(cordon.reason).value_or(Json());
  const std::chrono::milliseconds deadline(fields.count("commandDeadline").value_or(0));
  // It does not say which nodes have had the command, so the others get it when it continues.
  return {.state = records::RollState::stopped,
          .nodes = {{.name = fields.text("node"),
                     .progress = records::NodeProgress::attempted,
                     .birthdate = fields.text("birthdate"),
                     .is_held = true}},
          .node = fields.text("node"),
          .run = cordon.by,
          .command_hash = fields.text("commandHash"),
          .members = static_cast<std::uint32_t>(fields.count("members").value_or(0)),
          .command_deadline = WallTime(deadline),
          .turn = 1};
}

static PlacementRules unpack_rules(const Document& document) {
  PlacementRules rules;
  for (const auto& [kind, policy] : document.policies)
    rules.policies[kind] = unpack_policy(policy, document.stamp_of("kind/" + kind));
  for (const auto& [actor, node] : document.pins) rules.pins[actor] = node;
  for (const auto& [node, weight] : document.weights) rules.weights[node] = weight;
  for (const auto& [node, cordon] : document.cordons) rules.cordons[node] = cordon;
  for (const auto& [reference, rule] : document.schedules) rules.schedules[reference] = rule;
  rules.cordons.erase(kRollCordon);
  return rules;
}

// -- The records of the migration

// The first key marks the end of the migration. The others have the rules and the crash log.
constexpr std::array<std::string_view, 3> kEtcdKeys = {"goaktd.migrated", "goaktd.placement",
                                                       "goaktd.crashes"};

// What has been taken over from all copies so far.
struct Imported {
  std::uint64_t revision = 0;
  std::map<std::string, std::uint64_t> changed_by_writer;
};

static void record_fields(records::Is<Imported> auto& imported, auto field) {
  field(1, imported.revision);
  field(2, imported.changed_by_writer);
}

// The migration of the database writes it, under the key "document".
constexpr auto kDocuments = records::kind_of<std::string>("former_rules");
constexpr auto kImports = records::kind_of<Imported>("imported_rules");

// Decides for each rule what a copy of the document adds to the earlier imports.
class Import {
 public:
  Import(const Document& document, records::Transaction& transaction)
      : document_(document),
        transaction_(transaction),
        earlier_(transaction.get(kImports, kOnlyRecord)) {}

  void run() {
    const PlacementRules wanted = unpack_rules(document_);
    const bool supersedes = includes_earlier_imports();
    for_each_rule_table([&](auto table, const auto& kind, const std::string& scope) {
      for (const auto& entry : wanted.*table)
        add(kind, entry.first, entry.second, scope + entry.first);
      for (const auto& record : transaction_.base().list(kind))
        if (supersedes && !(wanted.*table).contains(record.key)) drop(kind, record.key);
    });
    if (const auto roll = document_.cordons.find(kRollCordon); roll != document_.cordons.end())
      add(records::kRolls, records::Roll::kKey, unpack_roll(roll->second), "cordon/" + roll->first);
    else if (supersedes)
      drop(records::kRolls, records::Roll::kKey);
    if (has_changed_ || !earlier_ || document_.revision > earlier_->value.revision) remember();
  }

 private:
  // A document has no trace of a rule that was removed, except that it knows who has set it.
  bool includes_earlier_imports() const {
    if (!earlier_ || document_.revision <= earlier_->value.revision) return false;
    for (const auto& writer : earlier_->value.changed_by_writer) {
      const auto own = document_.writers.find(writer.first);
      if (own == document_.writers.end() || own->second.changed < writer.second) return false;
    }
    return true;
  }

  bool was_imported(const Stamp& stamp) const {
    if (!earlier_) return false;
    const auto& changed = earlier_->value.changed_by_writer;
    return stamp.time <= (changed.count(stamp.writer) != 0 ? changed.at(stamp.writer) : 0);
  }

  template <class Value>
  bool has_changed_since(const records::Kind<Value>& kind, const std::string& key) {
    const auto record = transaction_.get(kind, key);
    return record && (!earlier_ || record->revision > earlier_->revision);
  }

  template <class Value>
  void add(const records::Kind<Value>& kind, const std::string& key, const Value& value,
           const std::string& rule) {
    if (was_imported(document_.stamp_of(rule)) || has_changed_since(kind, key)) return;
    transaction_.put(kind, key, value);
    has_changed_ = true;
  }

  template <class Value>
  void drop(const records::Kind<Value>& kind, const std::string& key) {
    if (!has_changed_since(kind, key) && transaction_.remove(kind, key)) has_changed_ = true;
  }

  // The revision of the rules continues, so the versions of policies and operators' files stay
  // valid.
  void remember() {
    Imported all = earlier_ ? earlier_->value : Imported();
    all.revision = std::max(all.revision, document_.revision);
    for (const auto& [id, writer] : document_.writers)
      all.changed_by_writer[id] = std::max(all.changed_by_writer[id], writer.changed);
    transaction_.put(kImports, kOnlyRecord, all);
    const auto counted = transaction_.get(kRuleChanges, kOnlyRecord);
    const std::uint64_t next = counted ? counted->value.count + 1 : 0;
    transaction_.put(kRuleChanges, kOnlyRecord, ChangeCount{std::max(next, document_.revision)});
  }

  const Document& document_;
  records::Transaction& transaction_;
  const std::optional<records::Record<Imported>> earlier_;
  bool has_changed_ = false;
};

static void import_from_database(records::Transaction& transaction) {
  const auto document = transaction.get(kDocuments, "document");
  if (document) import_rules_document(document->value, transaction);
  transaction.remove(kDocuments, "document");
}

// Succeeds when the copies are no longer needed.
static coro::Task<Status> import_and_save(records::Records& target, std::string rules,
                                          std::string crashes) {
  const records::Records::Change fill = [&](records::Transaction& transaction) {
    import_rules_document(rules, transaction);
    records::add_crashes(records::former_crash_log(crashes), transaction);
  };
  auto changing = target.change(fill);
  GOAKT_CO_CHECK(co_await changing);
  const std::string reason = target.unsaved_reason();
  if (!reason.empty()) co_return fail(ErrorCode::internal, reason);
  co_return Status();
}

}  // namespace former_rules

void import_rules_document(std::string_view text, records::Transaction& transaction) {
  if (const auto document = json_struct::parse<former_rules::Document>(text))
    former_rules::Import(*document, transaction).run();
}

coro::Task<> FormerRules::import_into(records::Records& target) {
  if (std::exchange(is_running_, true)) co_return;
  if (target.cached().get(former_rules::kDocuments, "document")) {
    const records::Records::Change fill = &former_rules::import_from_database;
    auto changing = target.change(fill);
    static_cast<void>(co_await changing);
  }
  const Status imported = co_await import_copies(target);
  if (imported) {
    etcd_.reset();
    files_.clear();
  }
  is_running_ = false;
}

coro::Task<Status> FormerRules::import_copies(records::Records& target) {
  std::vector<StoreEntry> entries;  // in the order of kEtcdKeys
  if (etcd_) {
    for (const std::string_view key : former_rules::kEtcdKeys) {
      auto getting = etcd_->get(std::string(key));
      GOAKT_CO_TRY(const std::optional<StoreEntry> entry, co_await getting);
      entries.push_back(entry.value_or(StoreEntry()));
    }
  }
  entries.resize(former_rules::kEtcdKeys.size());
  const bool is_over = entries[0].version != 0;
  if (!is_over && (entries[1].version != 0 || entries[2].version != 0)) {
    auto importing = former_rules::import_and_save(target, entries[1].value, entries[2].value);
    GOAKT_CO_CHECK(co_await importing);
  }
  for (const std::string& path : files_) {
    // The file is kept if it cannot be read.
    const std::string text = read_file(path, SIZE_MAX).value_or("");
    if (text.empty()) continue;
    if (!is_over) {
      auto importing = former_rules::import_and_save(target, text, std::string());
      GOAKT_CO_CHECK(co_await importing);
    }
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
  }
  if (etcd_ && !is_over) {
    auto marking = etcd_->create(std::string(former_rules::kEtcdKeys[0]), "1", Duration::zero());
    GOAKT_CO_CHECK(co_await marking);
  }
  for (const StoreEntry& entry : std::span(entries).subspan(1)) {
    if (entry.version == 0) continue;
    auto removal = etcd_->remove(entry.key, unchanged(entry));
    GOAKT_CO_CHECK(co_await removal);
  }
  co_return Status();
}

}  // namespace goakt::cluster
