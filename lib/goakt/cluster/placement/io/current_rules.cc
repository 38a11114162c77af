#include "goakt/cluster/placement/io/current_rules.h"

#include "goakt/base/async/block_on.h"

#include <utility>

namespace goakt::cluster {

PlacementRules CurrentRules::Decoded::rules_in(const records::Snapshot& snapshot) const {
  State known = state.get();
  known.rules.follow(known.snapshot, snapshot);
  return std::move(known.rules);
}

CurrentRules::CurrentRules(std::shared_ptr<records::Records> store, OwnRules own,
                           FormerRules former)
    : records_(std::move(store)),
      own_(std::move(own)),
      former_(std::move(former)),
      decoded_(std::make_shared<Decoded>()) {
  const auto keep = [decoded = decoded_](const records::Snapshot&, const records::Snapshot& after) {
    const PlacementRules rules = decoded->rules_in(after);
    decoded->state.set({after, rules});
    decoded->rules.set(std::make_shared<const PlacementRules>(rules));
  };
  // The first call of a follower may come later, on another thread.
  keep({}, records_->cached());
  records_->follow(keep);
}

Result<PlacementRules> CurrentRules::read() {
  return coro::block_on([&] { return fetch(); });
}

coro::Task<Result<PlacementRules>> CurrentRules::fetch() {
  auto fetching = records_->fetch();
  GOAKT_CO_TRY(const records::Snapshot snapshot, co_await fetching);
  co_return decoded_->rules_in(snapshot);
}

Result<bool> CurrentRules::update(const Change& change) {
  return coro::block_on([&] { return apply(change); });
}

coro::Task<Result<bool>> CurrentRules::apply(Change change) {
  bool is_wanted = false;
  const records::Records::Change fill = [&](records::Transaction& transaction) {
    const PlacementRules before = decoded_->rules_in(transaction.base());
    PlacementRules rules = before;
    ++rules.revision;
    is_wanted = change(rules);
    if (is_wanted) rules.write(before, transaction);
  };
  auto changing = records_->change(fill);
  GOAKT_CO_CHECK(co_await changing);
  co_return is_wanted;
}

}  // namespace goakt::cluster
