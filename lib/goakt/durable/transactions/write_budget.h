#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/base/async/rate_limit.h"
#include "goakt/base/limits.h"
#include "goakt/durable/storage/activation.h"

#include <cstddef>
#include <optional>
#include <string_view>

namespace goakt::internal {

// Charges the bytes that one durable grain writes to the end user on whose behalf it writes them.
// Each end user has a budget of bytes per hour that its calls may add to the database (see
// storage::Options::user_budget). Callers that are not end users are not limited.
//
// A new state replaces the previous one, so only the growth of the state is charged. Shrinking it
// earns no refund, because a user could otherwise gain budget by removing the data of other users.
class WriteBudget {
 public:
  // `budgets` is storage::Client::user_budgets(). Each row of the grain repeats its `id`.
  WriteBudget(RateLimit& budgets, std::string_view id)
      : budgets_(budgets), row_size_(kRowOverhead + id.size()) {}

  bool is_exhausted(const Caller& caller) {
    return caller.is_user() &&
           at_limit(Limit::user_budget, budgets_.take(id_view(caller), false) > Duration::zero());
  }

  // These set the state from which growth is measured.
  void clear_state() { state_size_ = 0; }

  void set_state(std::size_t bytes, const storage::Indexed& indexed) {
    state_size_ = (1 + indexed.entries.size()) * row_size_ + bytes + indexed.size();
  }

  // Call it for each step of a handler, whoever its caller is.
  void charge(const Caller& caller, const storage::Transaction& changes) {
    const std::size_t before = state_size_;
    if (changes.state && changes.state->type.empty())
      clear_state();
    else if (changes.state)
      set_state(changes.state->bytes.size(), changes.indexed);
    if (changes.empty() || !caller.is_user()) return;
    const std::size_t growth = state_size_ > before ? state_size_ - before : 0;
    charge_rows(caller, changes.effects.size(),
                growth + storage::size_of(std::nullopt, changes.effects));
  }

  // `bytes` is the content of all rows together. Requires an end user.
  void charge_rows(const Caller& user, std::size_t rows, std::size_t bytes) {
    budgets_.charge(id_view(user), static_cast<double>(rows * row_size_ + bytes));
  }

 private:
  // Roughly what a database needs for a row and its indexes, besides the content.
  static constexpr std::size_t kRowOverhead = 128;

  RateLimit& budgets_;
  const std::size_t row_size_;
  std::size_t state_size_ = 0;  // including its index entries
};

}  // namespace goakt::internal
