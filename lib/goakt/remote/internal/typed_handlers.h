#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/base/thread_role.h"
#include "goakt/remote/internal/handler_context.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

// Registration of handlers for requests that are generated protobuf classes.
namespace goakt::remote {

template <class Response>
void send_result(Responder& responder, const RequestResult<Response>& result) {
  if (result)
    responder.send(*result);
  else
    responder.fail(result.error());
}

// Sets a handler that responds before it returns:
// RequestResult<Response> function(const Query&, const Request&).
template <class Query, class F>
void handle(Handlers& handlers, F function) {
  handlers.set(Query::descriptor()->full_name(), [function = std::move(function)](
                                                     const Request& request, Responder responder) {
    Query query;
    if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
      return responder.abort();
    send_result(responder, function(query, request));
  });
}

// The actor that a request is about: NAME or PARENT/NAME. For a relocation, the node that has left;
// for a move, the target.
template <class Query>
std::string requested_actor(const Query& query) {
  if constexpr (requires { query.parent(); })
    return query.parent() + '/' + query.actor_name();
  else if constexpr (requires { query.actor_name(); })
    return query.actor_name();
  else if constexpr (requires { query.departed_node(); })
    return query.departed_node();
  else if constexpr (requires { query.target(); })
    return query.target();
  else
    return query.name();
}

template <class Response>
using BlockingWork = std::function<RequestResult<Response>()>;

// Sets a handler for a request that changes this node:
// RequestResult<BlockingWork<Response>> function(const Query&, const Request&). The function checks
// the request; the work that it returns runs in `kPool`, because it runs or waits for start or
// stop hooks of users. The result is reported to ServiceOptions::on_change as `action`.
template <class Query, class Response, ThreadPool kPool = ThreadPool::requests, class F>
void handle_change(Handlers& handlers, HandlerContext& node, std::string_view action, F function) {
  handlers.set(Query::descriptor()->full_name(), [&node, action, function = std::move(function)](
                                                     const Request& request, Responder responder) {
    Query query;
    if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
      return responder.abort();
    const auto finish = [&node, action, peer = request.peer, actor = requested_actor(query),
                         caller = node.token_holder(request).name,
                         begin = node.runtime.clock().now()](
                            Responder& to, const RequestResult<Response>& result) {
      if (node.options.on_change)
        node.options.on_change({peer, action, actor, result ? "" : result.error().message,
                                node.runtime.clock().now() - begin, caller});
      send_result(to, result);
    };
    Quota& quota = kPool == ThreadPool::placement ? node.in_placement_pool : node.in_requests_pool;
    Quota::Share share = quota.take_request(request.body.size());
    if (!share) {
      wire::RemoteError busy = wire::to_remote_whole(Error(
          ErrorCode::remote_send_backpressure, "too many requests wait for a thread of this node"));
      busy.code = RemoteCode::resource_exhausted;
      return finish(responder, tl::unexpected<wire::RemoteError>(std::move(busy)));
    }
    RequestResult<BlockingWork<Response>> work = function(query, request);
    if (!work) return finish(responder, tl::unexpected<wire::RemoteError>(work.error()));
    node.runtime.tasks().run_in(
        kPool,
        [owner = node.shared_from_this(), work = *std::move(work), finish, share = std::move(share),
         shared = std::make_shared<Responder>(std::move(responder))] { finish(*shared, work()); });
  });
}

// Checks of a request that names an actor. That remoting is enabled, that the request names this
// node and that the actor exists is always checked.
enum Check : unsigned {
  kNothing = 0,
  kContext = 1,   // the headers can be converted to a context
  kUserName = 2,  // the actor does not belong to the runtime
  kRunning = 4,
};

template <class Query>
RequestResult<void> check_request(const HandlerContext& node, const Query& query,
                                  const Request& request, unsigned checks) {
  if (auto enabled = node.check_enabled(); !enabled) return enabled;
  if ((checks & kContext) != 0)
    if (auto context = node.context_of(request.metadata.headers); !context)
      return tl::unexpected<wire::RemoteError>(context.error());
  return node.check_host(query.host(), query.port());
}

RequestResult<void> check_user_name(std::string_view name);
RequestResult<Pid> find_named(const HandlerContext& node, std::string_view name, unsigned checks);

// Checks the request and returns the actor that it names.
template <class Query>
RequestResult<Pid> named_actor(const HandlerContext& node, const Query& query,
                               const Request& request, unsigned checks) {
  if (auto checked = check_request(node, query, request, checks); !checked)
    return tl::unexpected<wire::RemoteError>(checked.error());
  return find_named(node, query.name(), checks);
}

}  // namespace goakt::remote

// GOAKT_REQUEST_TRY(auto x, expression) declares x with the value of a RequestResult, or returns
// its error.
#define GOAKT_REQUEST_TRY_(tmp, decl, ...)                                               \
  auto tmp = (__VA_ARGS__);                                                              \
  if (!tmp) return ::tl::unexpected<::goakt::wire::RemoteError>(std::move(tmp).error()); \
  decl = *std::move(tmp)
#define GOAKT_REQUEST_TRY(decl, ...) \
  GOAKT_REQUEST_TRY_(GOAKT_CONCAT(goakt_request_, __COUNTER__), decl, __VA_ARGS__)
