#include "requests/each_target.h"

#include "exit_codes.h"
#include "output/text.h"
#include "requests/query.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <optional>
#include <span>
#include <utility>

namespace goaktctl {

namespace {

using goakt::admin::CallFailure;

// Prints the result for each target of a command that can change several objects, and determines
// the exit code of the command.
class TargetResults {
 public:
  TargetResults(Session& session, const EachTarget& command, const Schema& schema, bool is_list)
      : session_(session), command_(command), schema_(schema), is_list_(is_list) {}

  // `line` is for people; without one, the object is a row of the table.
  void add(Json object, const std::string& line) {
    ++succeeded_;
    Printer& out = session_.out();
    if (out.is_plain_table() && !line.empty())
      out.raw(printable(line) + "\n");
    else if (out.is_by_item())
      out.stream_object(schema_, object);
    else
      objects_.push_back(std::move(object));
  }

  void add_failure(const std::string& target, CallFailure failure) {
    ++failed_;
    if (command_.on_node && is_list_ && !failure.detail.empty()) {
      const std::string node = command_.on_node(target).text("node", target);
      if (failure.detail.find(node) == std::string::npos) failure.detail.insert(0, node + ": ");
    }
    const int exit = worse(exit_, failure.exit);
    if (exit != exit_) code_ = failure.code;
    exit_ = exit;
    if (!is_one_list()) {
      session_.report(failure);
      return;
    }
    if (reason_.empty()) reason_ = failure.detail.empty() ? failure.title : failure.detail;
    Json object = command_.on_node ? command_.on_node(target)
                                   : Json{{schema_.key, plain_id(command_.schema.noun, target)}};
    object.set("problem", Json::parse(failure.document).value_or(Json()));
    objects_.push_back(std::move(object));
  }

  // Returns the exit code of the command.
  int finish(std::size_t targets) {
    Printer& out = session_.out();
    if (is_one_list() || (out.is_table() && !objects_.empty()))
      out.list(schema_, objects_);
    else if (!objects_.empty())
      out.object(schema_, objects_.front());
    if (failed_ == 0 || !is_list_) return exit_;
    const std::size_t skipped = targets - succeeded_ - failed_;
    const bool is_partial = succeeded_ != 0;
    // Without a list, the errors have been printed.
    if (!is_partial && skipped == 0 && !is_one_list()) return exit_;
    std::string text = std::to_string(failed_) + " of " + std::to_string(targets) + " " +
                       command_.objects + " failed";
    if (skipped != 0) text += ", " + std::to_string(skipped) + " were not tried";
    if (!reason_.empty()) text += ": " + reason_;
    return is_partial ? session_.fail(Exit::partial, "partial", text)
                      : session_.fail(exit_, code_, text);
  }

 private:
  // Returns true if all results are one JSON document with a list.
  bool is_one_list() const {
    return is_list_ && !session_.out().is_table() && !session_.out().is_by_item();
  }

  Session& session_;
  const EachTarget& command_;
  const Schema& schema_;
  const bool is_list_;
  std::vector<Json> objects_;
  std::size_t succeeded_ = 0;
  std::size_t failed_ = 0;
  int exit_ = Exit::ok;
  std::string code_;    // of the failure that determines the exit code
  std::string reason_;  // of the first failure
};

}  // namespace

int change_each(Session& session, const std::vector<std::string>& targets,
                const EachTarget& command, bool is_list) {
  const bool plans = session.settings().on("dry-run");
  TargetResults results(session, command, plans ? schema_of("plan") : command.schema,
                        is_list || targets.size() > 1);
  std::vector<goakt::admin::Call> calls;
  for (const std::string& target : targets) {
    goakt::admin::Call& call = calls.emplace_back(command.request(target));
    call.target = session.with_node(call.target);
  }
  std::deque<goakt::admin::CallResult> answers;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const std::string& target = targets[i];
    if (answers.empty()) {
      session.out().flush();
      std::ranges::move(session.client().call_some(std::span(calls).subspan(i)),
                        std::back_inserter(answers));
    }
    goakt::admin::CallResult answer = std::move(answers.front());
    answers.pop_front();
    if (plans && answer) {
      int exit = Exit::ok;
      auto plan = session.plan_of(*answer, exit);
      if (!plan) return exit;
      const std::string node = command.on_node ? command.on_node(target).text("node") : "";
      if (!node.empty()) plan->set("node", node);
      results.add(*plan, (node.empty() ? "" : node + ": ") + plan->text("summary"));
      continue;
    }
    const auto response = Session::parse(std::move(answer));
    if (response) {
      const Json object = command.result ? command.result(target, *response) : *response;
      results.add(object, command.line ? command.line(object) : std::string());
      continue;
    }
    if (auto object = command.accept ? command.accept(target, response.error()) : std::nullopt) {
      results.add(*object, command.line ? command.line(*object) : std::string());
      continue;
    }
    results.add_failure(target, response.error());
    // The results of requests that have been executed are never dropped.
    if (command.on_node || !answers.empty()) continue;
    if (response.error().exit == Exit::not_applied || response.error().exit == Exit::denied) break;
  }
  return results.finish(targets.size());
}

}  // namespace goaktctl
