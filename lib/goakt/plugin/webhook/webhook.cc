#include "goakt/plugin/webhook/webhook.h"

#include "goakt/actor/message/context.h"
#include "goakt/base/errors.h"
#include "goakt/plugin/schema/message_json.h"

namespace goakt::internal {

namespace {

// Call it within a catch block only.
std::string describe_throw(const std::string& function) {
  const Thrown thrown = Thrown::current();
  return function + " has thrown: " +
         (thrown.error != nullptr ? thrown.error->message()
                                  : thrown.what + " (" + thrown.type + ")");
}

Status run_verify(const Webhook& webhook, const WebhookRequest& request) {
  try {
    return webhook.verify(request);
  } catch (...) {
    return fail(ErrorCode::panic, describe_throw("verify"));
  }
}

Status check_webhook_call(const WebhookCall& call) {
  if (!call.message) return {};
  GOAKT_CHECK(call.grain.validate());
  GOAKT_CHECK(schema::check_depth(call.message));
  if (!call.key) return {};
  // The field with the id of the event is probably misnamed, and duplicates would take effect.
  if (call.key->empty()) return fail(ErrorCode::invalid_argument, "the idempotency key is empty");
  return check_idempotency_key(*call.key);
}

}  // namespace

Result<WebhookCall> Webhook::receive(const WebhookRequest& request) const {
  if (const Status verified = run_verify(*this, request); !verified)
    return fail(ErrorCode::permission_denied, verified.error().message());
  try {
    Result<WebhookCall> call = route(request);
    if (!call) return fail(ErrorCode::invalid_message, call.error().message());
    if (const Status valid = check_webhook_call(*call); !valid)
      return fail(ErrorCode::invalid_message, valid.error().message());
    return call;
  } catch (...) {
    return fail(ErrorCode::panic, describe_throw("route"));
  }
}

Caller Webhook::caller() const {
  return Caller::service("webhook:" + name);
}

}  // namespace goakt::internal
