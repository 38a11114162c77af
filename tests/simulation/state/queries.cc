#include "tests/simulation/state/queries.h"

#include "goakt/durable/query/query_access.h"
#include "tests/simulation/state/races.h"
#include "tests/simulation/state/scene.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <utility>

namespace sim::state {

namespace {

using goakt::Comparison;

// The names and versions in a result.
using Matches = std::vector<std::pair<std::string, std::int64_t>>;

struct Question {
  std::string kind;
  Comparison comparison;
  std::string value;
  bool is_descending;

  bool selects(const std::string& other) const {
    if (comparison == Comparison::eq) return other == value;
    return comparison == Comparison::gte ? other >= value : other < value;
  }
};

std::string kind_of_actor(ActorIndex actor) {
  const std::string id = id_of(actor);
  return id.substr(0, id.find('/'));
}

std::optional<std::string> text_in_row(const db::ActorRow& row) {
  google::protobuf::StringValue text;
  if (row.state.type != text.GetTypeName() || !text.ParseFromString(row.state.bytes)) return {};
  return text.value();
}

// Returns nothing if a state cannot be read, so that no result is right.
std::optional<Matches> answer_from(std::span<const std::optional<db::ActorRow>> scan,
                                   const Question& question) {
  std::vector<std::tuple<std::string, std::string, std::int64_t>> found;
  for (ActorIndex actor = 0; actor < scan.size(); ++actor) {
    if (!scan[actor] || kind_of_actor(actor) != question.kind) continue;
    const std::optional<std::string> text = text_in_row(*scan[actor]);
    if (!text) return {};
    if (question.selects(*text)) found.emplace_back(*text, name_of(actor), scan[actor]->version);
  }
  std::ranges::sort(found);
  if (question.is_descending) std::ranges::reverse(found);
  Matches matches;
  for (const auto& [text, name, version] : found) matches.emplace_back(name, version);
  return matches;
}

}  // namespace

bool Queries::has_index(const goakt::ActorSystem& system, ActorIndex actor) {
  return !goakt::indexed_fields(system, kind_of_actor(actor)).empty();
}

Queries::Scan Queries::scan() const {
  Scan rows;
  for (ActorIndex actor = 0; actor < kMaxActors; ++actor)
    rows[actor] = *connection_->get_actor(id_of(actor));
  return rows;
}

void Queries::send(const goakt::ActorSystem& system, ActorIndex actor) {
  if (!has_index(system, actor)) return;
  // With the present value, an outdated entry changes the result.
  const std::optional<db::ActorRow> row = scan()[actor];
  const Question question{kind_of_actor(actor),
                          scene_.one_of({Comparison::eq, Comparison::gte, Comparison::lt}),
                          row ? text_in_row(*row).value_or("") : "", scene_.chance(0.5)};
  goakt::Query query = goakt::where("value", question.comparison, question.value);
  query.with_states().order_by(
      "value", question.is_descending ? goakt::SortOrder::descending : goakt::SortOrder::ascending);
  const auto check = [this, actor, question,
                      first = scans_.size()](Result<goakt::StoredPage> page) {
    if (!page) {
      if (page.error().is(ErrorCode::index_incomplete)) count(Race::incomplete_index);
      return;
    }
    ++results_[actor];
    Matches matches;
    for (const auto& item : page->items) matches.emplace_back(item.name, item.version);
    const auto agrees = [&](const Scan& rows) { return answer_from(rows, question) == matches; };
    scene_.ledger.require(std::ranges::any_of(std::span(scans_).subspan(first), agrees), "query",
                          "a result differs from each full scan since its call");
  };
  goakt::query_grains(system, question.kind, query, check);
}

}  // namespace sim::state
