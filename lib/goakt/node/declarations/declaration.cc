#include "goakt/node/declarations/declaration.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/ports/supervisor_rules.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/records/codec.h"

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::declarations {

namespace {

struct StoredSupervisor {
  SupervisionStrategy strategy = SupervisionStrategy::one_for_one;
  std::uint32_t max_retries = 0;
  std::optional<std::int64_t> window_ns = {};
  SupervisorRules rules = {};
};

void record_fields(records::Is<StoredSupervisor> auto& supervisor, auto field) {
  field(1, supervisor.strategy);
  field(2, supervisor.max_retries);
  field(3, supervisor.window_ns);
  field(4, supervisor.rules);
}

struct StoredOptions {
  bool relocatable = true;
  bool stashing = false;
  std::optional<std::int64_t> init_timeout_ns = {};
  std::optional<Passivation::Kind> passivation = {};
  std::int64_t passivate_after_ms = 0;
  std::uint64_t passivate_messages = 0;
  std::optional<StoredSupervisor> supervisor = {};
  // Each is a type and a marshalled value.
  std::vector<std::pair<std::string, std::string>> dependencies = {};
};

void record_fields(records::Is<StoredOptions> auto& options, auto field) {
  field(1, options.relocatable);
  field(2, options.stashing);
  field(3, options.init_timeout_ns);
  field(4, options.passivation);
  field(5, options.passivate_after_ms);
  field(6, options.passivate_messages);
  field(7, options.supervisor);
  field(8, options.dependencies);
}

StoredSupervisor store_supervisor(const Supervisor& supervisor) {
  StoredSupervisor stored{supervisor.strategy(), supervisor.max_retries()};
  if (supervisor.timeout().count() >= 0) stored.window_ns = supervisor.timeout().count();
  stored.rules = rules_of_supervisor(supervisor);
  return stored;
}

std::shared_ptr<const Supervisor> load_supervisor(const StoredSupervisor& stored) {
  const auto supervisor = std::make_shared<Supervisor>();
  supervisor->strategy(stored.strategy);
  if (stored.window_ns)
    supervisor->retry(stored.max_retries, std::chrono::nanoseconds(*stored.window_ns));
  for (const auto& [error, directive] : stored.rules) supervisor->directive(error, directive);
  return supervisor;
}

}  // namespace

static void record_fields(records::Is<Declaration> auto& declared, auto field) {
  field(1, declared.source);
  field(2, declared.kind);
  field(3, declared.role);
  field(4, declared.options);
  field(5, declared.scale);
  field(6, declared.count);
  field(7, declared.spreads);
  field(8, declared.node);
  field(9, declared.placement);
  field(10, declared.listed_by);
}

const records::Kind<Declaration> kDeclarations = records::kind_of<Declaration>("declaration");
const records::Kind<Hold> kHolds = records::kind_of<Hold>("declared-hold");
const records::Kind<std::string> kRuleSources = records::kind_of<std::string>("rule-source");

bool is_same_actor(const Declaration& before, const Declaration& after) {
  return names::is_same_type(before.kind, after.kind) && before.role == after.role &&
         before.options == after.options &&
         (before.scale == Scale::singleton) == (after.scale == Scale::singleton);
}

Result<std::string> encode_options(const SpawnOptions& options) {
  StoredOptions stored{options.relocatable, options.stashing};
  if (options.init_timeout) stored.init_timeout_ns = options.init_timeout->count();
  if (options.passivation) {
    stored.passivation = options.passivation->kind();
    stored.passivate_after_ms = options.passivation->timeout().count();
    stored.passivate_messages = options.passivation->messages();
  }
  if (options.supervisor) stored.supervisor = store_supervisor(*options.supervisor);
  for (const auto& dependency : options.dependencies) {
    GOAKT_TRY(const std::string value, dependency->marshal());
    stored.dependencies.emplace_back(dependency->type_name(), value);
  }
  return records::encode(stored);
}

Result<SpawnOptions> decode_options(const std::string& bytes, const Kinds& kinds) {
  const std::optional<StoredOptions> stored = records::decode<StoredOptions>(bytes);
  if (!stored) return fail(ErrorCode::invalid_argument, "the stored options are invalid");
  SpawnOptions options{.stashing = stored->stashing, .relocatable = stored->relocatable};
  if (stored->init_timeout_ns)
    options.init_timeout = std::chrono::nanoseconds(*stored->init_timeout_ns);
  if (stored->passivation == Passivation::Kind::time_based)
    options.passivation =
        Passivation::time_based(std::chrono::milliseconds(stored->passivate_after_ms));
  else if (stored->passivation == Passivation::Kind::messages_count_based)
    options.passivation = Passivation::messages_count_based(stored->passivate_messages);
  else if (stored->passivation)
    options.passivation = Passivation::long_lived();
  if (stored->supervisor) options.supervisor = load_supervisor(*stored->supervisor);
  for (const auto& [type, value] : stored->dependencies) {
    GOAKT_TRY(auto made, kinds.make_dependency(type, value));
    options.dependencies.push_back(std::move(made));
  }
  return options;
}

}  // namespace goakt::declarations
