#include "goakt/node/operations/bench.h"

#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/message_body.h"

namespace goakt::admin {

namespace {

// The message that the benchmark sends: that of the request, or one with `size` bytes of data.
Result<Message> message_of(const std::optional<std::string>& body, const Kind* kind,
                           std::size_t size, const schema::CurrentTypes& types) {
  if (!body) return operations::bench_message(kind, size);
  auto parts = MessageBody::of_operator(*body, types.get());
  if (!parts) return fail(ErrorCode::invalid_message, "message: " + parts.error().detail());
  return parts->parse_for(kind);
}

// {"type", "target" | "kind", "messages" | "forMs", "sizeBytes" | "message": {"type", "message" |
// "raw"}, "senders", "inFlight", "force"}
Prepared bench(const Request& request, const operations::LocalNode& node,
               const operations::Spawner& spawner, const schema::CurrentTypes& types,
               operations::Operations& operations) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  operations::BenchRequest options;
  const std::string type = fields.word("type", {"tell", "ask", "spawn"}).value_or("tell");
  options.target = fields.text("target").value_or("");
  options.kind = fields.text("kind").value_or("");
  if (const auto n = fields.integer("messages", 1, 1'000'000'000))
    options.messages = static_cast<std::uint64_t>(*n);
  if (const auto time = fields.integer("forMs", 1, 600'000))
    options.time = std::chrono::milliseconds(*time);
  if (const auto n = fields.integer("sizeBytes", 0, 1 << 20))
    options.size = static_cast<std::size_t>(*n);
  if (const auto n = fields.integer("senders", 1, 64))
    options.senders = static_cast<std::size_t>(*n);
  if (const auto n = fields.integer("inFlight", 1, 1'000'000))
    options.in_flight = static_cast<std::size_t>(*n);
  const auto message = fields.raw("message");
  const bool force = fields.flag("force").value_or(false);
  if (!options.target.empty() && !options.kind.empty())
    fields.add_error("kind", "cannot be combined with target");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  options.type = type == "ask"     ? operations::BenchRequest::Type::ask
                 : type == "spawn" ? operations::BenchRequest::Type::spawn
                                   : operations::BenchRequest::Type::tell;
  if (!force && node.system().num_actors() > 0) {
    return problem(ProblemDetails(Problem::wrong_state,
                                  std::to_string(node.system().num_actors()) +
                                      " actors are running, which the benchmark would slow down")
                       .with_hint("set \"force\": true, or use goaktctl bench --yes"));
  }
  std::string kind_name = options.kind;
  if (!options.target.empty()) {
    const auto pid =
        find_local_actor(options.target, node,
                         "measure from the client with goaktctl bench --from client, or on the "
                         "actor's node with --node ");
    if (!pid) return problem(pid.error());
    kind_name = pid->kind();
  }
  const Kind* const kind = node.kinds().find(kind_name);
  if (!options.kind.empty() && kind == nullptr)
    return problem(Problem::kind_not_registered,
                   "no kind \"" + options.kind + "\" is registered here");
  if (options.type != operations::BenchRequest::Type::spawn) {
    auto sent = message_of(message, kind, options.size, types);
    if (!sent) return problem(sent.error());
    options.message = std::make_shared<const Message>(*std::move(sent));
  }
  operations::OperationRequest spec{"bench", options.target.empty() ? node.name() : options.target,
                                    request.caller, request.request_id};
  return PlannedChange{"bench", spec.target, "would measure " + type + " on " + spec.target,
                       [spec, options, &node, &spawner, &operations]() -> HandlerResult {
                         auto operation = operations.start(
                             spec, [&node, &spawner, options](operations::Operation& running) {
                               return operations::run_bench(node, spawner, options, running);
                             });
                         if (!operation) return problem(operation.error());
                         return accepted_response(**operation);
                       }};
}

}  // namespace

void add_bench_routes(Router& router, const operations::LocalNode& node,
                      const operations::Spawner& spawner, const schema::CurrentTypes& types,
                      operations::Operations& operations) {
  router.change("POST", "/v1/bench", Role::admin,
                [&node, &spawner, &types, &operations](const Request& request) {
                  return bench(request, node, spawner, types, operations);
                });
}

}  // namespace goakt::admin
