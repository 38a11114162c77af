#pragma once

#include "goakt/actor/lookup.h"
#include "goakt/base/grain_id.h"
#include "goakt/server/admin/rest.h"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// A filter that selects the events, dead letters or similar records of the actor that an operator
// has named. The actor may have stopped, and several actors may share a short name, so the name is
// resolved among both the running actors and the actors in the records. A name of the form A/B
// means the child B of the actor A if there is one, and otherwise the grain B of the kind A.
// Immutable and thread-safe.
class ActorSelector {
 public:
  // Selects all records.
  ActorSelector() = default;

  // `name` may be empty, which selects all records; `address` is the member of a record that has
  // the actor's address. Error: ambiguous_name.
  template <class Record>
  [[nodiscard]] static tl::expected<ActorSelector, ProblemDetails> of(
      std::string_view name, const operations::LocalNode& node, const std::vector<Record>& records,
      std::string Record::*address) {
    if (name.empty()) return ActorSelector();
    const GrainId grain(name);
    const std::string grain_path = grain.validate() ? grain.path() : std::string();
    std::set<std::string, std::less<>> known;
    for (const Record& record : records) {
      const std::string other = path_of(record.*address);
      if (other == name) return ActorSelector(name);
      if (is_short(name) ? other.ends_with(name) && other[other.size() - name.size() - 1] == '/'
                         : !other.empty() && other == grain_path)
        known.emplace(other);
    }
    if (!is_short(name) && known.empty()) return ActorSelector(name);
    return resolve(name, node, std::move(known));
  }

  bool matches(std::string_view address) const {
    return name_.empty() || address == name_ || path_of(address) == name_;
  }

 private:
  explicit ActorSelector(std::string_view name)
      : name_(name.starts_with(GrainId::kTextPrefix) ? path_of(name) : std::string(name)) {}

  // As exact_name(), but also for the records of placement, which have grain/KIND/NAME.
  static std::string path_of(std::string_view address) {
    const auto grain = GrainId::from_text(address);
    return grain && grain->validate() ? grain->path() : std::string(exact_name(address));
  }

  static bool is_short(std::string_view name) {
    return !name.empty() && name.find('/') == std::string_view::npos;
  }

  static tl::expected<ActorSelector, ProblemDetails> resolve(
      std::string_view name, const operations::LocalNode& node,
      std::set<std::string, std::less<>> known);

  std::string name_;  // exact name or address; empty for all
};

}  // namespace goakt::admin
