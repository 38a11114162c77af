#pragma once

#include "goakt/api/exchange.h"
#include "goakt/net/loop.h"
#include "goakt/rest/auth/role.h"
#include "goakt/rest/gateway/state_store.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::api {

// Serves GET /v1/state/events. One thread with one connection to the database reads for all
// clients, and followers at the same position share a query.
class Feed {
 public:
  static constexpr std::size_t kMaxFollowers = 256;
  static constexpr std::size_t kMaxWaiting = 512;  // requests that wait for the thread

  explicit Feed(node::Node& node) : node_(node) {}

  ~Feed() { thread_.stop(); }

  // Responds with the events of the kinds that `grant` allows. Thread-safe, and never blocks.
  void serve(Exchange exchange, rest::Grant grant);

 private:
  using Position = std::optional<std::int64_t>;  // empty: before the oldest event

  struct Query {
    Position after;
    std::size_t limit = 100;
    bool follows = false;
  };

  struct Event {
    std::int64_t position;
    std::string kind;
    std::string json;
  };

  struct Follower {
    Exchange exchange;
    httpd::Stream stream;
    rest::Grant grant;
    Position after;
    TimePoint last_write;
    bool is_behind = false;  // its last poll has not sent all events
    // False while the client has not read what was written.
    std::shared_ptr<std::atomic<bool>> is_ready = std::make_shared<std::atomic<bool>>(true);
  };

  static OrProblem<Query> parse_query(std::string_view text);
  Status database_health() const;

  // The others run on the thread.
  void answer(Exchange exchange, rest::Grant grant, const Query& query);
  OrProblem<std::vector<Event>> read(Position after, std::size_t limit, bool is_first);
  OrProblem<std::vector<state::EventRow>> read_rows(Position after, std::size_t limit,
                                                    bool is_first);
  Event describe(const state::EventRow& row) const;
  void poll();
  static void send(Follower& follower, const std::vector<Event>& events);

  node::Node& node_;
  std::atomic<std::size_t> waiting_ = 0;
  std::optional<rest::StateStore> store_;     // opened by the first request, and after an error
  std::list<Follower> followers_;             // poll() is scheduled unless it is empty
  net::Loop thread_{{.name = "goakt-feed"}};  // has no sockets, so its tasks may block
  net::Timer next_poll_{thread_};
};

}  // namespace goakt::api
