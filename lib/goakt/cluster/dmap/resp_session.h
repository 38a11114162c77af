#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/dmap/subscriptions.h"

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

namespace goakt::dmap {

// The server side of one connection to the distributed map, from a client or another member. It
// parses the requests, sends the replies in the order of the requests, and keeps the connection's
// publish/subscribe subscriptions. It does no socket I/O itself. Not thread-safe.
//
// After its first subscription, a connection accepts only commands that concern subscriptions.
class GOAKT_INTERNAL_API Session {
 public:
  // Open requests of one connection. Further ones wait unread.
  static constexpr std::size_t kMaxRequests = 1024;
  // The size of replies, in bytes, after which further requests wait.
  static constexpr std::size_t kMaxReplies = std::size_t{1024} * 1024;
  // The channels of one connection, and likewise its patterns. GoAkt subscribes to one.
  static constexpr std::size_t kMaxSubscriptions = 64;
  static constexpr std::size_t kMaxChannel = 256;  // bytes

  // `send` gets the bytes for the peer. `on_writable` is called when receive() accepts requests
  // again. Both are not called any more after the destructor. The member must outlive the session.
  Session(Member& member, Subscriptions::Send send, std::function<void()> on_writable);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Handles the complete requests in `bytes` and returns how many bytes it has consumed. Stops
  // early if it is blocked, and after kMaxReplies bytes of replies, so that the caller can check
  // whether the peer reads them. Sends all replies at once.
  std::size_t receive(std::string_view bytes);

  // True if a complete request has to wait until on_writable is called.
  bool is_blocked() const noexcept { return is_blocked_; }

  // True after `quit` or an invalid request: close the connection when everything is sent.
  bool is_finished() const noexcept { return is_finished_; }

 private:
  // A request to the distributed map that could not be answered at once, and whose connection is
  // still waiting for the reply.
  struct Open {
    // Null before execute() has returned, and after the session has ended.
    Session* session = nullptr;
    bool has_reply = false;
    std::string reply = {};
    // The number and the replies of the requests that followed and were answered at once.
    std::size_t followers = 0;
    std::string follower_replies = {};
  };

  bool must_wait(bool is_about_connection) const noexcept;
  void execute();
  void prepare_later();
  void on_reply(const Open& open);
  void collect_replies();
  void send_replies();
  void handle_connection_command();
  void subscribe(const std::string& command, bool is_pattern);
  void unsubscribe(const std::string& command, bool is_pattern);

  Member& member_;
  // Tells the member whether the session still exists.
  const std::shared_ptr<const void> life_ = std::make_shared<const int>();
  const Subscriptions::Send send_;
  const std::function<void()> on_writable_;
  bool is_receiving_ = false;
  bool is_blocked_ = false;
  bool is_finished_ = false;
  bool is_subscriber_ = false;

  Arguments arguments_;
  // Replies that can be sent, because all earlier requests have been answered.
  std::string replies_;
  std::deque<std::shared_ptr<Open>> open_;
  // The number of requests in open_, with their followers, and the size of their replies.
  std::size_t unanswered_ = 0;
  std::size_t held_bytes_ = 0;
  // For the next request that is answered later. Made in advance, so that other requests need no
  // allocation.
  std::shared_ptr<Open> next_;
  Member::Later later_;

  std::set<std::string, std::less<>> channels_;
  std::set<std::string, std::less<>> patterns_;
};

}  // namespace goakt::dmap
