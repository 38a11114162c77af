#include "goakt/remote/wire/remote_error.h"

#include "goakt/base/errors.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/remote/wire/frame.h"

#include <algorithm>
#include <array>
#include <internal/network.pb.h>
#include <optional>
#include <utility>
#include <vector>

namespace goakt::wire {

namespace {

struct Row {
  ErrorCode code;
  RemoteCode remote;
};

// The first row whose code matches the error, or one that it wraps, determines the remote code.
// Errors without a row become internal_error.
constexpr std::array kRows = {
    Row{ErrorCode::remoting_disabled, RemoteCode::failed_precondition},
    Row{ErrorCode::cluster_disabled, RemoteCode::failed_precondition},
    Row{ErrorCode::type_not_registered, RemoteCode::failed_precondition},
    Row{ErrorCode::invalid_kinds, RemoteCode::failed_precondition},
    Row{ErrorCode::reserved_name, RemoteCode::failed_precondition},
    Row{ErrorCode::reliable_cluster_required, RemoteCode::failed_precondition},
    Row{ErrorCode::address_not_found, RemoteCode::not_found},
    Row{ErrorCode::actor_not_found, RemoteCode::not_found},
    Row{ErrorCode::actor_already_exists, RemoteCode::already_exists},
    Row{ErrorCode::singleton_already_exists, RemoteCode::already_exists},
    Row{ErrorCode::request_timeout, RemoteCode::deadline_exceeded},
    Row{ErrorCode::write_quorum, RemoteCode::unavailable},
    Row{ErrorCode::read_quorum, RemoteCode::unavailable},
    Row{ErrorCode::cluster_quorum, RemoteCode::unavailable},
    Row{ErrorCode::leader_not_found, RemoteCode::unavailable},
    Row{ErrorCode::invalid_host, RemoteCode::invalid_argument},
    Row{ErrorCode::invalid_grain_identity, RemoteCode::invalid_argument},
    Row{ErrorCode::invalid_argument, RemoteCode::invalid_argument},
};

// The errors that GoAkt's client searches for in texts with the codes failed_precondition and
// already_exists.
constexpr std::array kPreconditions = {ErrorCode::type_not_registered, ErrorCode::remoting_disabled,
                                       ErrorCode::cluster_disabled};
constexpr std::array kAlreadyExists = {ErrorCode::actor_already_exists,
                                       ErrorCode::singleton_already_exists};

template <std::size_t N>
std::optional<ErrorCode> find_known(std::string_view text, const std::array<ErrorCode, N>& codes) {
  for (const ErrorCode code : codes) {
    if (text.find(error_text(code)) != std::string_view::npos) return code;
  }
  return std::nullopt;
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  for (;;) {
    const auto end = text.find('\n');
    lines.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return lines;
    text.remove_prefix(end + 1);
  }
}

std::optional<ErrorCode> code_of_text(std::string_view text) {
  for (std::size_t i = 0; i < kErrorCodes; ++i) {
    const auto code = static_cast<ErrorCode>(i);
    if (!text.empty() && error_text(code) == text) return code;
  }
  return std::nullopt;
}

// Reconstructs the error with that text. Go joins errors by newlines, so the text
// "remote send failed\nactor is not alive" becomes an error that matches both codes. If a line is
// not the text of a known error, the result is a user error with the whole text.
Error from_text(const std::string& text) {
  const auto lines = lines_of(text);
  std::optional<Error> error;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    const auto code = code_of_text(*line);
    if (code)
      error = error ? Error::join(*code, *std::move(error)) : Error(*code);
    else if (!error)
      error = Error::user("*errors.errorString", std::string(*line));
    else
      return Error::user("*errors.errorString", text);
  }
  return *std::move(error);
}

Error with_peer_text(ErrorCode code, const RemoteError& error) {
  return Error(code).with_hint("the peer reported: " + error.message);
}

// Errors are copied and destroyed recursively, so a peer must not choose their depth.
constexpr std::size_t kMaxLinks = 32;

// A code of a later release becomes `internal`, with its message.
ErrorCode code_of_name(std::string_view name) {
  for (std::size_t i = 0; i < kErrorCodes; ++i)
    if (const auto code = static_cast<ErrorCode>(i); error_name(code) == name) return code;
  return ErrorCode::internal;
}

Error from_link(const ErrorLink& link) {
  Error error = link.code == ErrorCode::user ? Error::user(link.type_name, link.message)
                                             : Error(link.code, link.message);
  if (link.is_of_handler) error = ErrorTags::add(std::move(error), ErrorTag::of_handler);
  return std::move(error).with_hint(link.hint);
}

Error from_chain(const std::vector<ErrorLink>& chain) {
  Error error = from_link(chain.front());
  for (std::size_t i = 1; i < chain.size(); ++i)
    error = std::move(error).and_also(from_link(chain[i]));
  return error;
}

}  // namespace

RemoteError to_remote(const Error& error) {
  const auto row = std::find_if(kRows.begin(), kRows.end(), [&error](const Row& candidate) {
    return error.is(candidate.code);
  });
  return to_remote(row == kRows.end() ? RemoteCode::internal_error : row->remote, error);
}

RemoteError to_remote(RemoteCode code, const Error& error) {
  return {code, error.message()};
}

RemoteError to_remote_whole(const Error& error) {
  RemoteError remote = to_remote(RemoteCode::internal_error, error);
  for (const Error* next = &error; next != nullptr;) {
    ErrorLink link{next->code(), next->message(),
                   std::string(next->code() == ErrorCode::user ? next->type_name() : ""),
                   std::string(next->hint()), ErrorTags::has(*next, ErrorTag::of_handler)};
    // The last link keeps the messages of the errors beyond the limit.
    next = remote.chain.size() + 1 < kMaxLinks ? next->cause() : nullptr;
    if (next != nullptr) link.message.resize(link.message.size() - next->message().size() - 1);
    remote.chain.push_back(std::move(link));
  }
  return remote;
}

Error from_remote(const RemoteError& error) {
  if (!error.chain.empty()) return from_chain(error.chain);
  switch (error.code) {
    case RemoteCode::not_found:
      return with_peer_text(ErrorCode::address_not_found, error);
    case RemoteCode::deadline_exceeded:
      return with_peer_text(ErrorCode::request_timeout, error);
    case RemoteCode::unavailable:
      return with_peer_text(ErrorCode::remote_send_failure, error);
    case RemoteCode::already_exists:
      return with_peer_text(
          find_known(error.message, kAlreadyExists).value_or(ErrorCode::actor_already_exists),
          error);
    case RemoteCode::failed_precondition:
      if (const auto code = find_known(error.message, kPreconditions))
        return with_peer_text(*code, error);
      return from_text(error.message);
    case RemoteCode::invalid_argument:
      return Error(ErrorCode::invalid_argument, "invalid argument: " + error.message);
    default:
      return from_text(error.message);
  }
}

Status append_error(Buffer& out, const RemoteError& error) {
  internalpb::Error message;
  message.set_code(static_cast<internalpb::Code>(error.code));
  // The text may quote what a peer has sent, and invalid UTF-8 makes a peer close the connection.
  message.set_message(repaired_utf8(error.message));
  for (const ErrorLink& link : error.chain) {
    internalpb::ErrorLink& added = *message.add_chain();
    added.set_code(std::string(error_name(link.code)));
    added.set_message(link.message);
    added.set_type_name(link.type_name);
    added.set_hint(link.hint);
    added.set_is_of_handler(link.is_of_handler);
  }
  return append_frame(out, message);
}

Result<RemoteError> parse_error(std::string_view body) {
  internalpb::Error message;
  if (!message.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_response);
  if (static_cast<std::size_t>(message.chain_size()) > kMaxLinks)
    return fail(ErrorCode::invalid_response);
  RemoteError error{static_cast<RemoteCode>(message.code()), message.message()};
  for (const internalpb::ErrorLink& link : message.chain())
    error.chain.push_back({code_of_name(link.code()), link.message(), link.type_name(), link.hint(),
                           link.is_of_handler()});
  return error;
}

}  // namespace goakt::wire
