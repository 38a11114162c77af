#include "goakt/cluster/dmap/resp_session.h"

#include "goakt/base/limits.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/resp.h"

#include <utility>

namespace goakt::dmap {

namespace {

// An idle session keeps at most so much memory for replies.
constexpr std::size_t kKeptCapacity = 16 * 1024;

// Returns true for commands outside subscriber mode that the member does not handle.
bool is_connection_command(std::string_view command) {
  for (const std::string_view name : {"subscribe", "psubscribe", "quit"})
    if (command.size() == name.size() && equal_ignoring_case(command, name)) return true;
  return false;
}

}  // namespace

Session::Session(Member& member, Subscriptions::Send send, std::function<void()> on_writable)
    : member_(member), send_(std::move(send)), on_writable_(std::move(on_writable)) {
  prepare_later();
}

Session::~Session() {
  for (const auto& open : open_) open->session = nullptr;
  if (is_subscriber_) member_.subscriptions().remove(&send_);
}

std::size_t Session::receive(std::string_view bytes) {
  is_receiving_ = true;
  is_blocked_ = false;
  std::size_t consumed = 0;
  while (consumed < bytes.size() && !is_finished_ && replies_.size() < kMaxReplies) {
    const auto size = parse_request(bytes.substr(consumed), arguments_);
    if (size && *size == 0) break;
    const bool is_about_connection =
        !size || is_subscriber_ ||
        (!arguments_.empty() && is_connection_command(arguments_.front()));
    if (must_wait(is_about_connection)) {
      is_blocked_ = true;
      break;
    }
    if (!size) {
      append_error(replies_, size.error().message());
      is_finished_ = true;
      break;
    }
    consumed += *size;
    if (arguments_.empty()) continue;
    if (is_about_connection)
      handle_connection_command();
    else
      execute();
  }
  is_receiving_ = false;
  send_replies();
  return is_finished_ ? bytes.size() : consumed;
}

// Commands about the connection are handled after the replies to all earlier requests.
bool Session::must_wait(bool is_about_connection) const noexcept {
  return !open_.empty() && (is_about_connection ||
                            at_limit(Limit::map_open_requests,
                                     unanswered_ >= kMaxRequests || held_bytes_ >= kMaxReplies));
}

void Session::execute() {
  if (open_.empty()) {
    if (member_.execute(arguments_, replies_, later_, life_)) return;
  } else {
    Open& previous = *open_.back();
    const auto size = previous.follower_replies.size();
    if (member_.execute(arguments_, previous.follower_replies, later_, life_)) {
      held_bytes_ += previous.follower_replies.size() - size;
      ++previous.followers;
      ++unanswered_;
      collect_replies();  // the request may have completed earlier ones
      return;
    }
  }
  next_->session = this;
  if (next_->has_reply) held_bytes_ += next_->reply.size();
  open_.push_back(std::move(next_));
  ++unanswered_;
  prepare_later();
  collect_replies();
}

void Session::prepare_later() {
  next_ = std::make_shared<Open>();
  later_ = [open = next_](std::string reply) {
    open->reply = std::move(reply);
    open->has_reply = true;
    if (open->session != nullptr) open->session->on_reply(*open);
  };
}

void Session::on_reply(const Open& open) {
  held_bytes_ += open.reply.size();
  if (is_receiving_) return;  // receive() will send it
  collect_replies();
  send_replies();
  if (is_blocked_ && unanswered_ <= kMaxRequests / 2) {
    is_blocked_ = false;
    on_writable_();
  }
}

// Moves the replies that no earlier request holds up to replies_.
void Session::collect_replies() {
  while (!open_.empty() && open_.front()->has_reply) {
    const Open& first = *open_.front();
    replies_ += first.reply;
    replies_ += first.follower_replies;
    held_bytes_ -= first.reply.size() + first.follower_replies.size();
    unanswered_ -= 1 + first.followers;
    open_.pop_front();
  }
}

void Session::send_replies() {
  if (replies_.empty()) return;
  send_(replies_);
  replies_.clear();
  if (replies_.capacity() > kKeptCapacity) replies_.shrink_to_fit();
}

void Session::handle_connection_command() {
  const std::string command = lower_case(arguments_.front());
  if (command == "subscribe" || command == "psubscribe") {
    subscribe(command, command.front() == 'p');
  } else if (command == "unsubscribe" || command == "punsubscribe") {
    unsubscribe(command, command.front() == 'p');
  } else if (command == "quit") {
    append_simple(replies_, "OK");
    is_finished_ = true;
  } else if (command == "ping") {
    append_array(replies_, 2);
    append_bulk(replies_, "pong");
    append_bulk(replies_, arguments_.size() > 1 ? arguments_[1] : std::string_view());
  } else {
    append_error(replies_, "ERR Can't execute '" + std::string(arguments_.front()) +
                               "': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT are allowed in "
                               "this context");
  }
}

void Session::subscribe(const std::string& command, bool is_pattern) {
  if (arguments_.size() < 2)
    return append_error(replies_, "ERR wrong number of arguments for '" + command + "' command");
  is_subscriber_ = true;
  auto& names = is_pattern ? patterns_ : channels_;
  for (std::size_t i = 1; i < arguments_.size(); ++i) {
    const std::string name(arguments_[i]);
    if (name.size() > kMaxChannel)
      return append_error(replies_, "ERR the channel name is too long");
    if (at_limit(Limit::map_subscriptions,
                 names.size() == kMaxSubscriptions && !names.contains(name)))
      return append_error(replies_, "ERR too many subscriptions");
    if (is_pattern)
      member_.subscriptions().subscribe_pattern(name, &send_);
    else
      member_.subscriptions().subscribe(name, &send_);
    names.insert(name);
    append_array(replies_, 3);
    append_bulk(replies_, command);
    append_bulk(replies_, name);
    append_integer(replies_, static_cast<std::int64_t>(names.size()));
  }
}

// Without names, ends all subscriptions of the kind.
void Session::unsubscribe(const std::string& command, bool is_pattern) {
  auto& names = is_pattern ? patterns_ : channels_;
  std::vector<std::string> ending(arguments_.begin() + 1, arguments_.end());
  if (ending.empty()) ending.assign(names.begin(), names.end());
  const auto reply = [&](const std::string* name) {
    append_array(replies_, 3);
    append_bulk(replies_, command);
    if (name != nullptr)
      append_bulk(replies_, *name);
    else
      append_null(replies_);
    append_integer(replies_, static_cast<std::int64_t>(names.size()));
  };
  for (const auto& name : ending) {
    if (is_pattern)
      member_.subscriptions().unsubscribe_pattern(name, &send_);
    else
      member_.subscriptions().unsubscribe(name, &send_);
    names.erase(name);
    reply(&name);
  }
  if (ending.empty()) reply(nullptr);
}

}  // namespace goakt::dmap
