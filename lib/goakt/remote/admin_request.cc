#include "goakt/remote/admin_request.h"

#include "goakt/remote/request.h"

#include <internal/goaktd.pb.h>
#include <memory>
#include <utility>

namespace goakt::remote {

namespace {

using Parameters = google::protobuf::RepeatedPtrField<goaktd::v1::Parameter>;
using StringMap = decltype(AdminRequest::query);

void write(const StringMap& from, Parameters& to) {
  for (const auto& [name, value] : from) {
    goaktd::v1::Parameter& added = *to.Add();
    added.set_name(name);
    added.set_value(value);
  }
}

StringMap read(const Parameters& from) {
  StringMap to;
  for (const auto& parameter : from) to.emplace(parameter.name(), parameter.value());
  return to;
}

}  // namespace

wire::Encoded<AdminResponse> AdminRequest::encode(const HostPort&) const {
  goaktd::v1::AdminRequest message;
  message.set_method(method);
  message.set_path(path);
  write(query, *message.mutable_query());
  write(headers, *message.mutable_headers());
  message.set_body(body);
  message.set_caller(caller);
  message.set_role(role);
  message.set_request_id(request_id);
  message.set_max_response(max_response);
  return wire::expect<Response, goaktd::v1::AdminResponse>(std::move(message), [](auto& answer) {
    return AdminResponse{answer.status(), std::move(*answer.mutable_content_type()),
                         std::move(*answer.mutable_body()), read(answer.headers()),
                         answer.declined()};
  });
}

void handle_admin_requests(Handlers& handlers, AdminHandler handler) {
  handlers.set(
      goaktd::v1::AdminRequest::descriptor()->full_name(),
      [handler = std::move(handler)](const Request& request, Responder responder) {
        goaktd::v1::AdminRequest message;
        if (!message.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
          return responder.abort();
        AdminRequest admin{.method = message.method(),
                           .path = message.path(),
                           .query = read(message.query()),
                           .headers = read(message.headers()),
                           .body = std::move(*message.mutable_body()),
                           .caller = message.caller(),
                           .role = message.role(),
                           .request_id = message.request_id(),
                           .max_response = message.max_response(),
                           .peer = request.peer.to_string()};
        handler(std::move(admin), [shared = std::make_shared<Responder>(std::move(responder))](
                                      const AdminResponse& response) {
          goaktd::v1::AdminResponse answer;
          answer.set_status(response.status);
          answer.set_content_type(response.content_type);
          answer.set_body(response.body);
          write(response.headers, *answer.mutable_headers());
          answer.set_declined(response.is_declined);
          shared->send(answer);
        });
      });
}

}  // namespace goakt::remote
