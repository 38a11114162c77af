#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/base/export.h"

#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace goakt {

// The error in a Result. Every error has an ErrorCode. It may also have a message, a hint that
// tells the operator what to do, a type name that supervisor rules can match, and another Error
// that it wraps as its cause. is() tests whether the error or any of its causes has a given code:
//
//   auto items = system.ask(cart, shop::Get(), 2s);
//   if (!items && items.error().is(goakt::ErrorCode::request_timeout))
//     std::cerr << items.error().message() << '\n';
//
// Create errors of your own with goakt::fail() or Error::user(). docs/reference/errors.md lists the
// codes, and says when a retry is safe. Move-only: use clone() to copy. Not thread-safe.
class GOAKT_API Error {
 public:
  // Makes an error whose message is the text of the code. Does not allocate.
  explicit Error(ErrorCode code) noexcept : code_(code) {}

  // Makes an error whose message replaces the text of the code.
  Error(ErrorCode code, std::string message);
  Error(Error&&) noexcept = default;
  Error& operator=(Error&&) noexcept = default;
  ~Error() = default;

  // Wraps a cause in another code: the message has both texts, and is() finds both codes.
  static Error join(ErrorCode code, Error cause);
  // Makes an error of a user-defined type, for example ("bank.Overdrawn", "not enough").
  static Error user(std::string type_name, std::string message);

  // Returns the code of the outermost error. To include wrapped errors, use is().
  ErrorCode code() const noexcept { return code_; }

  // Returns true if this error or a wrapped one has the code.
  bool is(ErrorCode code) const noexcept;
  // Returns the error message, which is also what other nodes receive.
  std::string message() const;
  // Returns the remedy that with_hint() has set, or an empty string.
  const std::string& hint() const noexcept;
  // Returns the type name, which supervision rules match: the name given to user(), or the name of
  // the Go type, such as "errors.PanicError".
  std::string type_name() const;
  // Returns the error that this one wraps, or null.
  const Error* cause() const noexcept;
  // If this error or a wrapped one stands for an exception that the runtime has caught, returns the
  // addresses of the calls that have led to the throw, the innermost first. They stay in the
  // process.
  std::span<void* const> stack() const noexcept;

  // Sets a remedy for the operator. It is not part of message().
  Error with_hint(std::string hint) &&;
  // Sets what stack() returns.
  Error with_stack(std::span<void* const> frames) &&;
  // Appends another error to this one and those that it wraps.
  Error and_also(Error other) &&;
  // Adds a prefix to the message: "joining 10.0.0.4: request timed out". Keeps the code.
  Error while_doing(std::string_view what) &&;
  // Returns a deep copy, including the wrapped errors.
  Error clone() const;

 private:
  friend struct ErrorTags;
  struct Detail;

  struct DetailDeleter {
    void operator()(Detail* detail) const noexcept;
  };

  Detail& detail();

  ErrorCode code_;
  std::unique_ptr<Detail, DetailDeleter> detail_;
};

static_assert(sizeof(void*) != 8 || sizeof(Error) == 16);

}  // namespace goakt
