#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/transaction_size.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

namespace goakt::storage {

// The changes that the handler of one message has made to a durable grain. They are stored
// atomically.
struct Transaction {
  std::optional<Value> state = {};  // no value: the state is unchanged
  std::vector<Effect> effects = {};
  Indexed indexed = {};  // of `state`

  bool empty() const { return !state && effects.empty(); }

  // In bytes.
  std::size_t size() const { return size_of(state, effects); }
};

// The state machine through which one activation of a durable grain loads and saves its row in the
// database. It does no I/O: it produces requests, and its user passes the responses back.
//
// The grain's work is divided into steps. A step is the execution of a handler up to its end or its
// next co_await. The messages and replies that a step sends are held back until the step is
// confirmed by the success of a database request that covers it. Only one request is in flight at a
// time, and it covers all steps that have ended since the previous request was sent.
class Activation {
 public:
  // Steps are numbered from 1.
  using Step = std::uint64_t;
  using Request = std::variant<Save, Verify, Lookups>;

  // The limit of a fetch begins small, because a restart discards what was fetched.
  static constexpr std::size_t kFirstFetched = 16;
  static constexpr std::size_t kMaxFetched = 256;

  // Unless `verifies_reads` is set, a step without changes waits only for earlier changes.
  Activation(std::string id, const Loaded& row, bool verifies_reads);

  Step add_step(Transaction changes);

  // Makes the next step wait for a request, as if `verifies_reads` were set.
  void verify_next_step() { must_verify_ = last_step_ + 1; }

  Step last_step() const { return last_step_; }

  Step confirmed() const { return confirmed_; }

  std::size_t unconfirmed() const { return last_step_ - confirmed_; }

  // Returns Loaded::created and the version that has all steps, unless some are not confirmed.
  std::optional<std::pair<std::int64_t, std::int64_t>> saved_version() const {
    if (unconfirmed() != 0) return std::nullopt;
    return std::pair(created_, version_);
  }

  // Returns true if the next save must not grow any further, so that steps have to wait for it.
  bool is_full() const { return TransactionSize{effect_bytes_, unsent_.effects.size()}.is_full(); }

  // Returns the size of the changes that are not committed. Of several states, a save has the last.
  std::size_t pending_bytes() const;

  // Makes one of the next requests fetch the due messages. Reminders overtake the messages that
  // were fetched before, and new messages overtake retries.
  void wake() { may_have_messages_ = may_have_reminders_ = true; }

  // Takes the place of wake() and its fetch. Returns false if these are still needed.
  bool accept(Prefetch prefetch);

  // Returns true if a message is known or suspected to be due, and no save has settled it.
  bool has_messages_left() const;

  bool has_message() const { return !fetched_.empty(); }

  // The step that handles the message must have the effect `done` or `fail` for it.
  DueMessage take_message();

  // Undoes take_message().
  void put_back(DueMessage message) { fetched_.push_front(std::move(message)); }

  // Makes one of the next requests a Lookups, after the keys of all earlier steps are saved. The
  // caller adds the keys to it then, so that it covers the messages that arrive meanwhile.
  void look_up() { wants_lookup_ = true; }

  bool is_looking_up() const { return wants_lookup_ || (in_flight_ && in_flight_->is_lookup); }

  // Returns true if the next save stores a reply under that key, which no lookup has seen.
  bool will_store_reply(std::string_view key) const;

  // Returns nothing if a request is in flight, or none is needed.
  std::optional<Request> next_request();
  // The request in flight has succeeded.
  void on_success(std::vector<DueMessage> fetched);

  // Returns the error for an unconfirmed step if the activation ends now. `cause` is what is known
  // about the request in flight.
  ErrorCode error_of(Step step, ErrorCode cause) const;

  // Returns the last request of an activation that leaves no state behind.
  std::optional<Save> release() const;

 private:
  struct InFlight {
    Step covers;
    bool is_save = false;
    bool is_lookup = false;
    std::size_t bytes = 0;
    std::vector<std::int64_t> settled = {};  // the messages that it removes or postpones
  };

  void add_lone(LoneMessage message);
  void forget_reminders(const Effect& effect);
  bool is_forgotten(const DueMessage& message) const;
  bool needs_fetch() const;
  bool has_unsent_key() const;
  Save begin_save();
  Verify begin_verify(bool fetches);
  Lookups begin_lookup();

  const std::string id_;
  const Uuid token_;
  const std::int64_t created_;
  const bool verifies_reads_;
  std::int64_t version_;  // the last one that was sent
  bool has_state_;

  Step last_step_ = 0;
  Step confirmed_ = 0;
  Step must_verify_ = 0;  // the last step for which verify_next_step() was called
  Transaction unsent_;
  std::size_t effect_bytes_ = 0;  // of `unsent_`
  Step first_unsent_ = 0;         // the first step with changes in `unsent_`
  std::optional<InFlight> in_flight_;
  bool wants_lookup_ = false;

  // What is due in the database and has not been fetched. The first includes new reminders.
  bool may_have_messages_;
  bool may_have_reminders_ = false;
  bool may_have_retries_ = false;
  std::size_t fetch_limit_ = kFirstFetched;
  bool has_just_fetched_ = false;
  std::deque<DueMessage> fetched_;  // reminders, then new messages, then retries
  // A fetch returns a message again until the save that settles it has been committed.
  std::unordered_set<std::int64_t> unsettled_;
  // A prefetch can arrive even later than that, so it must exceed all sent messages so far.
  std::int64_t highest_sent_ = 0;
};

}  // namespace goakt::storage
