#pragma once

#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/plugin/webhook/webhook_request.h"

#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

// A webhook turns the requests of another service into calls of grains. It is a class like this,
// which Plugin::webhook registers at POST /v1/webhooks/NAME:
//
//   struct Payments {
//     static constexpr std::string_view name = "payments";
//     goakt::Configured<Settings> settings;
//
//     goakt::Status verify(const goakt::WebhookRequest& request) const {
//       return goakt::check_signature(request, goakt::SignatureScheme::stripe, settings->secret);
//     }
//
//     goakt::Result<goakt::WebhookCall> route(const goakt::WebhookRequest& request) const {
//       GOAKT_TRY(const auto event, request.json<pay::Event>());
//       if (event.type() != "charge.succeeded") return goakt::WebhookCall::ignore();
//       return goakt::WebhookCall(goakt::GrainOf<Order>(event.order()), event, event.id());
//     }
//   };
//
// Anybody can reach `verify`. If it fails or throws, the request gets status 403. Only a verified
// request reaches `route`, whose error becomes status 400, and whose exception 500. Both run on
// threads that belong to the webhook, for several requests at once.
namespace goakt {

// The result of routing a verified webhook request: a message, and the grain to which it is sent.
// The grain's access rules for HTTP callers (`exposes` and `authorize`) do not apply to this
// message. Move-only.
struct WebhookCall {
  // Sends the message to the grain. The idempotency key is usually the provider's id of the event;
  // it must have 1 to 128 printable ASCII characters. Pass std::nullopt if the grain is not
  // durable. With a GrainOf, a message that the class does not handle is a compile-time error.
  template <std::derived_from<GrainId> To, class M>
  WebhookCall(const To& to, M&& value, std::optional<std::string> idempotency_key)
      : grain(to),
        message(internal::to_message(std::forward<M>(value))),
        key(std::move(idempotency_key)) {
    internal::check_receiver<To, M>();
  }

  // Acknowledges the request, and calls no grain.
  static WebhookCall ignore() { return {}; }

  GrainId grain;                   // the receiver
  Message message;                 // empty if the request is ignored
  std::optional<std::string> key;  // belongs to this webhook, so no other caller can use it up

 private:
  WebhookCall() = default;
};

namespace internal {

// A registered webhook in type-erased form: the function that verifies a request, and the function
// that turns it into a call to a grain. Thread-safe.
struct GOAKT_API Webhook {
  std::string name;
  std::function<Status(const WebhookRequest&)> verify;
  std::function<Result<WebhookCall>(const WebhookRequest&)> route;

  // Runs both functions, and checks the call. Errors: permission_denied for any failure of
  // `verify`; otherwise panic for an exception, and invalid_message for the rest.
  Result<WebhookCall> receive(const WebhookRequest& request) const;
  // Returns the sender of the calls, which is the service "webhook:NAME".
  Caller caller() const;
};

template <class W>
concept IsWebhook = requires(const W& hook, const WebhookRequest& request) {
  { W::name } -> std::convertible_to<std::string_view>;
  { hook.verify(request) } -> std::same_as<Status>;
  { hook.route(request) } -> std::convertible_to<Result<WebhookCall>>;
};

template <class W, class... Args>
Webhook webhook_of(const Args&... args) {
  static_assert(IsWebhook<W>,
                "a webhook needs the public members `static constexpr std::string_view name`, "
                "`Status verify(const WebhookRequest&) const` and "
                "`Result<WebhookCall> route(const WebhookRequest&) const`");
  const std::shared_ptr<const W> hook(new W{args...});
  return {std::string(W::name),
          [hook](const WebhookRequest& request) { return hook->verify(request); },
          [hook](const WebhookRequest& request) { return hook->route(request); }};
}

}  // namespace internal

}  // namespace goakt
