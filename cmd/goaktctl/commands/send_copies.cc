#include "commands/send_copies.h"

#include "commands/line_batcher.h"
#include "commands/send_file.h"
#include "exit_codes.h"
#include "goakt/base/formats/plain_text.h"
#include "interrupt.h"
#include "output/text.h"
#include "requests/query.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <string_view>
#include <thread>
#include <utility>

namespace goaktctl {

namespace {

// The member "to" of a line of /v1/messages. A line cannot name the node of an actor.
std::optional<std::string> receiver_in_line(const Session& session, const std::string& name) {
  if (is_grain_text(name)) return name;
  std::string_view actor = plain_name(name);
  if (actor.starts_with('/')) actor.remove_prefix(1);
  if (!session.node().empty() || is_actor_address(name) || is_grain_text(actor))
    return std::nullopt;
  return std::string(actor);
}

std::string may_have_been(std::int64_t more) {
  if (more == 0) return {};
  return ", " + (more == 1 ? std::string("one") : std::to_string(more)) + " more may have been";
}

class CopySender {
 public:
  CopySender(Session& session, const Copies& copies)
      : session_(session), copies_(copies), to_(receiver_in_line(session, copies.receiver)) {}

  int run() {
    bool continues = send_alone();
    if (continues && to_ && accepted_ < copies_.count) allow_time_for_lines(session_);
    while (continues && accepted_ < copies_.count) {
      const std::int64_t due = await_due();
      continues = to_ ? send_lines(due) : send_alone();
    }
    return report();
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Seconds = std::chrono::duration<double>;

  Seconds time_of(std::int64_t messages) const {
    return Seconds(static_cast<double>(messages) / static_cast<double>(copies_.rate));
  }

  // Waits until the rate permits the next message, and returns how many it permits.
  std::int64_t await_due() {
    // By default, a node takes 20 writes per second from a caller.
    constexpr std::chrono::milliseconds kBatchInterval{60};
    const std::int64_t left = copies_.count - accepted_;
    if (copies_.rate == 0) return left;
    std::this_thread::sleep_until(begin_ + time_of(accepted_));
    if (to_) std::this_thread::sleep_until(sent_at_ + kBatchInterval);
    const double due =
        std::floor((Clock::now() - begin_) / time_of(1)) + 1 - static_cast<double>(accepted_);
    return static_cast<std::int64_t>(std::clamp(due, 1.0, static_cast<double>(left)));
  }

  std::string key_of(std::int64_t index) const {
    const std::string& key = copies_.key;
    return key.empty() || index == 0 ? key : key + "-" + std::to_string(index);
  }

  void begin_request(std::int64_t messages) {
    sent_at_ = Clock::now();
    if (copies_.count > 1 && !session_.quiet() && !session_.settings().on("dry-run"))
      set_exit_message("\n" + std::to_string(accepted_) +
                       (accepted_ == 1 ? " message was" : " messages were") + " accepted" +
                       may_have_been(messages) + "\n");
  }

  // These two return false after an error or a dry run.
  bool send_alone() {
    begin_request(1);
    const auto response = session_.send(message_call(receiver_target(copies_.receiver, "/messages"),
                                                     copies_.body, key_of(accepted_)),
                                        exit_);
    if (exit_ == Exit::outcome_unknown) in_doubt_ = 1;
    if (!response) return false;
    is_committed_ = response->find("committed") != nullptr;
    ++accepted_;
    return true;
  }

  bool send_lines(std::int64_t due) {
    Json line = copies_.body;
    line["to"] = *to_;
    std::string text = line.dump() + "\n";
    // The key of the request only permits retries, because each line has its own.
    goakt::admin::Call call =
        message_call(session_.with_node("/v1/messages"), {}, key_of(accepted_));
    call.content_type = goakt::admin::kLinesAnswer;
    call.body.clear();
    std::int64_t lines = 0;
    do {
      if (!copies_.key.empty()) {
        line["meta"]["goaktd-idempotency-key"] = key_of(accepted_ + lines);
        text = line.dump() + "\n";
      }
      call.body += text;
    } while (++lines < due && std::cmp_less(lines, limits_.lines) &&
             call.body.size() + text.size() <= limits_.bytes);
    begin_request(lines);
    const auto answer = session_.client().call(std::move(call));
    if (!answer) {
      exit_ = session_.report(answer.error());
      if (exit_ == Exit::outcome_unknown) in_doubt_ = lines;
      return false;
    }
    limits_.lines = next_batch_lines(static_cast<std::size_t>(lines), Clock::now() - sent_at_);
    return count_answers(answer->body, lines);
  }

  // Reports the first problem. Returns true if all lines were accepted.
  bool count_answers(std::string_view answers, std::int64_t lines) {
    const std::int64_t before = accepted_;
    for (std::int64_t i = 0; i < lines; ++i) {
      const Json answer = Json::parse(goakt::pop_line(answers)).value_or(Json());
      if (answer.find("status") != nullptr) {
        ++accepted_;
        continue;
      }
      const auto failure = goakt::admin::CallFailure::from_answer(
          static_cast<int>(answer.count("problem.status").value_or(504)), answer.text("problem"));
      if (failure.exit == Exit::outcome_unknown) ++in_doubt_;
      if (exit_ == Exit::ok) exit_ = session_.report(failure);
    }
    return accepted_ == before + lines;
  }

  void warn_of_missed_rate() const {
    const Seconds took = Clock::now() - begin_;
    // The margin is for the time of the last request.
    if (copies_.rate == 0 || took <= 1.1 * time_of(accepted_) + Seconds(0.25)) return;
    const auto reached = static_cast<std::uint64_t>(static_cast<double>(accepted_) / took.count());
    session_.info("warning: the rate was " + with_thousands(reached) + "/s instead of " +
                  with_thousands(static_cast<std::uint64_t>(copies_.rate)) + "/s");
  }

  int report() {
    const bool is_complete = accepted_ >= copies_.count;
    Json result = {{"accepted", accepted_}};
    if (is_committed_) result["committed"] = true;
    if (!session_.out().is_table() && accepted_ > 0)
      session_.out().document(result);
    else if (is_complete)
      session_.out().raw(is_committed_ ? "committed\n" : "accepted\n");
    if (is_complete) warn_of_missed_rate();
    if (is_complete || accepted_ == 0) return exit_;
    return session_.fail(Exit::partial, "partial",
                         std::to_string(accepted_) + " of " + std::to_string(copies_.count) +
                             " messages were accepted" + may_have_been(in_doubt_));
  }

  Session& session_;
  const Copies& copies_;
  const std::optional<std::string> to_;
  const Clock::time_point begin_ = Clock::now();
  Clock::time_point sent_at_;
  LineBatcher::Limits limits_;
  std::int64_t accepted_ = 0;
  std::int64_t in_doubt_ = 0;
  bool is_committed_ = false;
  int exit_ = Exit::ok;
};

}  // namespace

goakt::admin::Call message_call(std::string target, const Json& body, std::string key) {
  goakt::admin::Call call{"POST", std::move(target), body.dump(), "application/json", {}};
  if (!key.empty()) call.headers.push_back({std::string(goakt::admin::kKeyHeader), std::move(key)});
  return call;
}

int send_copies(Session& session, const Copies& copies) {
  return CopySender(session, copies).run();
}

}  // namespace goaktctl
