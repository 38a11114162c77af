#include "goakt/cluster/members/split_brain/name_admissions.h"

#include "goakt/base/errors.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <optional>

namespace goakt::cluster {

namespace {

// The members are asked for this number of names at the same time.
constexpr std::size_t kParallelAdmissions = 32;

}  // namespace

void NameAdmissions::proceed(TimePoint now, MapState map) {
  std::size_t waiting = 0;
  for (auto one = waiting_.begin(); one != waiting_.end() && waiting < kParallelAdmissions;) {
    const bool asks = one->asks_all || map == MapState::merging || asked_names_.contains(one->name);
    std::optional<Status> result;
    if (asks ? ask_members(now, *one) : map == MapState::settled)
      result = Status();
    else if (now - one->since > options_.patience)
      result = fail(ErrorCode::cluster_quorum,
                    "a member that does not respond may run the actor " + one->name);
    if (result) {
      strand_.reply<void>(std::move(one->done), *std::move(result));
      one = waiting_.erase(one);
    } else {
      ++one;
      ++waiting;
    }
  }
}

void NameAdmissions::refuse_all(const Error& error) {
  for (Admission& admission : std::exchange(waiting_, {}))
    strand_.reply<void>(std::move(admission.done), unexpected(error.clone()));
}

bool NameAdmissions::ask_members(TimePoint now, Admission& admission) {
  const bool is_due = now >= admission.next_request;
  const bool is_repeated = admission.next_request != Voter::kNever;
  if (is_due)
    admission.next_request = now + (is_repeated ? options_.later_retry : options_.first_retry);
  bool is_confirmed = true;
  for (const Voter& voter : voters_) {
    if (!voter.is_member() || admission.confirmed.contains(voter.key)) continue;
    if (!voter.has_resolver && voter.is_present()) continue;
    is_confirmed = false;
    if (is_due && voter.has_resolver) options_.ask(voter, admission, is_repeated);
  }
  return is_confirmed;
}

void NameAdmissions::on_answer(const Voter& voter, const Heartbeat& message, std::uint64_t view) {
  const auto one = std::find_if(waiting_.begin(), waiting_.end(), [&](const Admission& a) {
    return a.name == message.name && a.since <= message.request_sent;
  });
  if (one == waiting_.end()) return;
  if (message.name_use == NameUse::none) {
    // With another view, there may be a member that this node has not asked.
    if (message.view == view) one->confirmed.insert(voter.key);
    return;
  }
  // Of two members that claim a name at the same time, one gives way, and the other asks again.
  if (message.name_use == NameUse::claiming && voters_.self_key() < voter.key) return;
  strand_.reply<void>(std::move(one->done),
                      unexpected(message.name_use == NameUse::held
                                     ? errors::actor_already_exists(one->name)
                                     : Error(ErrorCode::cluster_quorum,
                                             options_.name_of(voter.process.id) +
                                                 " is starting the actor " + one->name)));
  waiting_.erase(one);
}

bool NameAdmissions::note_question(TimePoint now, const std::string& name) {
  if (!asked_names_.contains(name) &&
      at_limit(Limit::asked_names, asked_names_.size() >= options_.max_asked_names))
    return false;
  asked_names_[name] = now;
  has_asked_names_ = true;
  return true;
}

void NameAdmissions::forget_old_questions(TimePoint now) {
  std::erase_if(asked_names_,
                [&](const auto& item) { return item.second < now - options_.patience; });
  has_asked_names_ = !asked_names_.empty();
}

}  // namespace goakt::cluster
