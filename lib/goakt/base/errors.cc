#include "goakt/base/errors.h"

#include "goakt/base/formats/safe_text.h"

#include <algorithm>
#include <cstdlib>
#include <cxxabi.h>
#include <exception>
#include <string>
#include <typeinfo>

namespace goakt::errors {

namespace {

// Formats an error as "label=(what) text", like most of GoAkt's constructors.
Error with_subject(ErrorCode code, std::string_view label, std::string_view what) {
  std::string text(label);
  text.append("=(").append(what).append(") ").append(error_text(code));
  return Error(code, std::move(text));
}

// Formats an error as "(label=what) text", like GoAkt does for the two lookup errors.
Error lookup_error(ErrorCode code, std::string_view label, std::string_view what) {
  std::string text("(");
  text.append(label).append("=").append(what).append(") ").append(error_text(code));
  return Error(code, std::move(text));
}

Error with_cause(ErrorCode code, std::string_view cause) {
  std::string text(error_text(code));
  text.append(": ").append(cause);
  return Error(code, std::move(text));
}

}  // namespace

Error actor_not_found(std::string_view name) {
  return lookup_error(ErrorCode::actor_not_found, "actor", name);
}

Error unhandled(std::string_view kind, std::string_view type) {
  // Two lines, as in GoAkt: peers recognize the error by the first one.
  std::string text(error_text(ErrorCode::unhandled));
  text.append("\nthe kind ").append(kind).append(" has no handler for ").append(type);
  return Error(ErrorCode::unhandled, std::move(text));
}

Error address_not_found(std::string_view address) {
  return lookup_error(ErrorCode::address_not_found, "actor address", address);
}

Error ambiguous_name(std::string_view name, std::vector<std::string> names, std::size_t total) {
  constexpr std::size_t kMaxListed = 5;
  std::sort(names.begin(), names.end());
  if (names.size() > kMaxListed) names.resize(kMaxListed);
  std::string text = "several actors are named " + std::string(name) + ": ";
  for (std::size_t i = 0; i < names.size(); ++i) text.append(i == 0 ? "" : ", ").append(names[i]);
  if (total > names.size()) text += " and " + std::to_string(total - names.size()) + " more";
  return Error(ErrorCode::ambiguous_name, std::move(text)).with_hint("use PARENT/NAME");
}

Error actor_already_exists(std::string_view name) {
  return with_subject(ErrorCode::actor_already_exists, "actor", name);
}

Error reserved_name(std::string_view name) {
  return with_subject(ErrorCode::reserved_name, "name", name);
}

Error invalid_tcp_address(std::string_view address) {
  return with_subject(ErrorCode::invalid_tcp_address, "address", address);
}

Error invalid_passivation_strategy(std::string_view strategy) {
  return with_subject(ErrorCode::invalid_passivation_strategy, "passivation strategy", strategy);
}

Error panic(std::string_view cause) {
  return with_cause(ErrorCode::panic, cause);
}

Error internal(std::string_view cause) {
  return with_cause(ErrorCode::internal, cause);
}

Error spawn(std::string_view cause) {
  return with_cause(ErrorCode::spawn_error, cause);
}

Error rebalancing(std::string_view cause) {
  return with_cause(ErrorCode::rebalancing_error, cause);
}

Error init_failure(Error cause) {
  return Error::join(ErrorCode::init_failure, std::move(cause));
}

Error invalid_message(Error cause) {
  return Error::join(ErrorCode::invalid_message, std::move(cause));
}

Error remote_send_failure(Error cause) {
  return Error::join(ErrorCode::remote_send_failure, std::move(cause));
}

std::string in_one_line(std::string_view message) {
  std::string line;
  for (const char c : message) {
    if (c == '\n')
      line += ": ";
    else
      line += c;
  }
  return line;
}

void add(Status& all, Status one) {
  if (one) return;
  all = all ? std::move(one) : unexpected(std::move(all).error().and_also(std::move(one).error()));
}

}  // namespace goakt::errors

namespace goakt {

Thrown Thrown::current() {
  Thrown thrown{.what = "unknown exception", .type = "unknown"};
  if (const std::type_info* const type = abi::__cxa_current_exception_type()) {
    char* const name = abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr);
    thrown.type = name != nullptr ? name : type->name();
    std::free(name);
  }
  // Each throw unwinds the stack, which is most of the cost of a failure. So there is only one.
  try {
    throw;
  } catch (const Error& error) {
    thrown.error = &error;
    thrown.what = error.message();
  } catch (const std::exception& exception) {
    // Libraries quote URLs and connection strings, and the text reaches callers and viewers.
    thrown.what = mask_credentials(exception.what());
  } catch (...) {
    // It does not derive from std::exception, so it has no message.
  }
  return thrown;
}

}  // namespace goakt
