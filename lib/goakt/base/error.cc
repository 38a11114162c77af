#include "goakt/base/error.h"

#include "goakt/base/errors.h"
#include "goakt/base/result.h"

#include <cstdio>
#include <cstdlib>
#include <vector>

namespace goakt {

struct Error::Detail {
  std::string message;
  std::string hint;
  std::string type_name;
  std::vector<void*> stack;
  std::unique_ptr<Error> cause;
  unsigned tags = 0;  // a bit for each ErrorTag
};

void Error::DetailDeleter::operator()(Detail* detail) const noexcept {
  delete detail;
}

Error::Detail& Error::detail() {
  if (!detail_) detail_.reset(new Detail);
  return *detail_;
}

Error::Error(ErrorCode code, std::string message) : code_(code) {
  detail().message = std::move(message);
}

Error Error::join(ErrorCode code, Error cause) {
  Error error(code);
  error.detail().cause = std::make_unique<Error>(std::move(cause));
  return error;
}

Error Error::user(std::string type_name, std::string message) {
  Error error(ErrorCode::user, std::move(message));
  error.detail().type_name = std::move(type_name);
  return error;
}

bool Error::is(ErrorCode code) const noexcept {
  return code_ == code || (detail_ && detail_->cause && detail_->cause->is(code));
}

std::string Error::message() const {
  if (!detail_) return std::string(error_text(code_));
  std::string text = detail_->message.empty() ? std::string(error_text(code_)) : detail_->message;
  // A wrapped error that has nothing but a type name is a mark, and adds no line.
  const auto is_mark = [](const Detail* of) {
    return of != nullptr && of->message.empty() && !of->type_name.empty();
  };
  const Error* next = cause();
  while (next != nullptr && is_mark(next->detail_.get())) next = next->cause();
  if (next != nullptr) text.append("\n").append(next->message());
  return text;
}

const std::string& Error::hint() const noexcept {
  static const std::string kNone;
  return detail_ ? detail_->hint : kNone;
}

std::string Error::type_name() const {
  if (detail_ && !detail_->type_name.empty()) return detail_->type_name;
  switch (code_) {
    case ErrorCode::panic:
      return "errors.PanicError";
    case ErrorCode::internal:
      return "errors.InternalError";
    case ErrorCode::spawn_error:
      return "errors.SpawnError";
    case ErrorCode::rebalancing_error:
      return "errors.RebalancingError";
    default:
      return "errors.errorString";
  }
}

const Error* Error::cause() const noexcept {
  return detail_ ? detail_->cause.get() : nullptr;
}

std::span<void* const> Error::stack() const noexcept {
  if (!detail_) return {};
  if (detail_->stack.empty() && detail_->cause) return detail_->cause->stack();
  return detail_->stack;
}

Error Error::with_stack(std::span<void* const> frames) && {
  if (!frames.empty()) detail().stack.assign(frames.begin(), frames.end());
  return std::move(*this);
}

Error Error::with_hint(std::string hint) && {
  detail().hint = std::move(hint);
  return std::move(*this);
}

Error Error::and_also(Error other) && {
  Error* last = this;
  while (last->detail_ && last->detail_->cause) last = last->detail_->cause.get();
  last->detail().cause = std::make_unique<Error>(std::move(other));
  return std::move(*this);
}

Error Error::while_doing(std::string_view what) && {
  std::string text(what);
  text.append(": ").append(detail_ && !detail_->message.empty() ? detail_->message
                                                                : std::string(error_text(code_)));
  detail().message = std::move(text);
  return std::move(*this);
}

Error Error::clone() const {
  Error copy(code_);
  if (detail_) {
    copy.detail().message = detail_->message;
    copy.detail().hint = detail_->hint;
    copy.detail().type_name = detail_->type_name;
    copy.detail().stack = detail_->stack;
    copy.detail().tags = detail_->tags;
    if (detail_->cause) copy.detail().cause = std::make_unique<Error>(detail_->cause->clone());
  }
  return copy;
}

Error ErrorTags::add(Error error, ErrorTag tag) {
  error.detail().tags |= 1U << static_cast<unsigned>(tag);
  return error;
}

bool ErrorTags::has(const Error& error, ErrorTag tag) {
  return error.detail_ && (error.detail_->tags & (1U << static_cast<unsigned>(tag))) != 0;
}

void must_failed(const Error& error, const char* file, int line) {
  std::fprintf(stderr, "%s:%d: unexpected failure: %s\n", file, line, error.message().c_str());
  std::abort();
}

}  // namespace goakt
