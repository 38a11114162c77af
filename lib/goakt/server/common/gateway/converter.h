#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/common/gateway/message_body.h"
#include "goakt/server/common/problem_response.h"

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::remote {
struct AdminRequest;
struct AdminResponse;
}  // namespace goakt::remote

namespace goakt::server {

// Options for printing a protobuf message as JSON. There is no option for fields that have their
// default values, because those are always printed.
struct JsonStyle {
  // If no member knows all its fields, the result is {"@type", "@raw"} instead of the known ones.
  bool is_lossless = false;
};

// The sender and the receiver of a message that has arrived through the HTTP API for applications.
// When this node asks a member with a newer version of the application to parse the message, it
// passes these along, so that the member can apply its own authorization rules.
struct Applicant {
  Caller caller;
  std::string receiver;  // the name of the grain or actor
};

// Returns true if a member has a newer version of the application than this node.
bool has_newer_member(const operations::LocalNode& node);

// Converts protobuf messages from and to JSON. During a rolling update of the application, this
// node may not know all fields of a message. In that case, the conversion is delegated to a member
// with a newer version (docs/internals/moves.md#updates-of-an-application). A
// conversion has no side effects, so it can be retried, and the other member need not trust this
// node.
//
// Only the functions whose names begin with "await" block. The other functions call their callback
// `done` once, on any thread, possibly before they return. The class is cheap to create, and
// thread-safe.
class Converter {
 public:
  // How long a conversion on other members may take.
  static constexpr std::chrono::seconds kTimeout{5};

  template <class T>
  using Done = std::function<void(OrProblem<T>)>;

  // If the messages to print come from a kind of grain that this node lacks, `foreign_kind` names
  // it. The members that have it then take the place of the newer ones.
  Converter(const operations::LocalNode& node, MessageBody::Types types,
            std::string foreign_kind = {})
      : node_(node), types_(std::move(types)), foreign_kind_(std::move(foreign_kind)) {}

  // -- Parsing

  // Returns true if there is a newer member, and it can be given this body.
  bool can_parse_elsewhere(const MessageBody& body) const;
  // Returns true if a newer member may accept a body that this node has refused for that reason.
  bool may_parse_elsewhere(const MessageBody& body, const ProblemDetails& refusal) const;
  // Returns a value for MessageBody::converted. `kind` is that of the receiver, or empty. For an
  // applicant, the member first applies `exposes` and `authorize` of its version. Problems:
  // invalid_message, unhandled_message and forbidden from the member; cluster_unavailable.
  void parse_elsewhere(const MessageBody& body, std::string_view kind, Duration timeout,
                       Done<MessageBody::Converted> done,
                       const std::optional<Applicant>& applicant = {}) const;
  // The same, but it stores the result in the body.
  OrProblem<void> await_parse(MessageBody& body, std::string_view kind) const;

  // -- Printing

  // Returns nothing if a newer member should print the message.
  std::optional<std::string> print_here(const Message& message, JsonStyle style) const;
  // Problem: cluster_unavailable.
  void print_elsewhere(const Message& message, JsonStyle style, Done<std::string> done) const;
  // Prints each message where it should be printed. Problem: cluster_unavailable.
  OrProblem<std::vector<std::string>> await_all(std::span<const Message> messages,
                                                JsonStyle style) const;
  // The same for one message, which becomes {"@type", "@raw"} if the newer members do not respond.
  std::string await_print(const Message& message, JsonStyle style) const;

  // -- The newer member

  static bool is_conversion(const remote::AdminRequest& request);
  // Converts with the types of this node alone, so a request goes no further.
  remote::AdminResponse serve(const remote::AdminRequest& request) const;

 private:
  Result<remote::AdminResponse> serve_parse(const remote::AdminRequest& request) const;

  const operations::LocalNode& node_;
  MessageBody::Types types_;
  std::string foreign_kind_;
};

}  // namespace goakt::server
