#pragma once

#include "goakt/actor/detail/durable_kind.h"
#include "goakt/actor/internal/cell/envelope_list.h"
#include "goakt/actor/state_options.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/known_keys.h"
#include "goakt/durable/transactions/output_gate.h"
#include "goakt/durable/transactions/stored_reply.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace goakt::internal {

// The idempotency key of an incoming message, and what the receiving grain knows about earlier uses
// of that key.
struct KeyUse {
  std::string key;  // see stored_key_of()
  RequestDigest digest;
  bool is_lasting = false;     // see IdempotencyKeys
  bool needs_lookup = false;   // Only the database can tell whether the key is new.
  storage::Found stored = {};  // the result of an earlier message with that key
};

// Deduplicates the messages to one durable grain by their idempotency keys. The result of a message
// is stored under its key, in the same transaction as the handler's changes. A retry with that key
// gets the stored result, and no handler runs.
//
// An in-memory filter recognizes most new keys as new. If the filter cannot tell, the message waits
// for a lookup in the database, and is then checked again.
//
// Webhooks and flows are retried for days, whatever the application does. Their keys are *lasting*:
// they are kept for at least seven days, and always looked up, because the filter forgets them
// earlier.
//
// Only the thread that is running the grain may use this object.
class IdempotencyKeys {
 public:
  struct Key {
    std::string text;
    std::uint64_t digest;  // of the message
    bool is_lasting;
  };

  IdempotencyKeys(const DurableKind& kind, const storage::Options& options, const Clock& clock)
      : kind_(kind), options_(options), clock_(clock) {}

  void on_load(const storage::Loaded& row) {
    known_ = {row, Timespan(longest_wait() + retention()), clock_.now()};
  }

  void forget_expired() {
    if (!known_.empty()) known_.expire(clock_.now());
  }

  // -- Before a handler

  // Uses up one result of the last lookup. Errors: those of digest_of_keyed().
  Result<KeyUse> check(const Message& keyed);
  // One lookup serves all messages that wait, so that they can share a commit afterwards.
  std::vector<std::string> to_look_up(EnvelopeList& waiting) const;
  void on_looked_up(const storage::Lookups& lookups, std::vector<storage::Found> replies,
                    const storage::Activation& activation);

  void forget_lookup() { looked_up_.clear(); }

  // -- Storing results

  // The key of the running handler's message, until it is stored or dropped.
  std::optional<Key>& current() { return current_; }

  // These store the current key, if there is one: with its result, or as pending until `deadline`.
  void store(const Result<Message>& result, storage::Transaction& changes);
  void store_pending(WallTime deadline, storage::Transaction& changes);

  // Returns the stored form of a result, and overwrites a pending key with that form.
  std::string encode(std::uint64_t digest, const Result<Message>& result) const;
  void overwrite(Key key, std::string stored, storage::Transaction& changes);

 private:
  Duration retention() const;
  Duration longest_wait() const;  // for a deferred reply
  bool is_lasting(const Message& keyed) const;
  // The retention of the key begins after `wait`.
  void add(Key key, std::string stored, Duration wait, storage::Transaction& changes);

  const DurableKind& kind_;
  const storage::Options& options_;
  const Clock& clock_;
  storage::KnownKeys known_;
  std::multimap<std::string, storage::Found> looked_up_;  // Each waiting message takes one.
  std::optional<Key> current_;
};

// Gives a message its stored result, or the error of IdempotencyKeys::check(), in the order of all
// output. Returns false if there is no output, as for a tell that was applied before.
bool replay_result(Message message, Result<KeyUse> use, OutputGate& gate);

}  // namespace goakt::internal
