#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/export.h"

#include <concepts>
#include <ostream>
#include <sstream>
#include <stdexcept>
#include <string>

namespace goakt {

// The exception that the test kit throws if an expectation fails. Its message contains the expected
// and the actual value, the line of the test, and the seed.
class GOAKT_API TestFailure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// A source location in a test, for failure messages. If current() is used as a default argument, it
// gives the location of the caller.
struct TestLine {
  const char* file = nullptr;  // null if the line is unknown
  int number = 0;              // counted from 1

  // Returns the line of the caller. Do not pass arguments.
  static constexpr TestLine current(const char* file = __builtin_FILE(),
                                    int number = __builtin_LINE()) {
    return {file, number};
  }
};

namespace internal {

// Returns the type of a message and, for protobuf messages, its fields: "bank.Debit {amount: 5}".
GOAKT_API std::string describe_message(const MessageType& type, const void* value);
GOAKT_API bool equal_protobuf(const MessageType& type, const void* a, const void* b);

// As describe_message(), but also prints values of types with an operator<<.
template <class M>
std::string describe_value(const M& value) {
  if constexpr (requires(std::ostream & out) { out << value; }) {
    std::ostringstream text;
    text << message_type<M>().name << " {" << value << "}";
    return text.str();
  } else {
    return describe_message(message_type<M>(), &value);
  }
}

template <class M>
bool equal_values(const M& a, const M& b) {
  if constexpr (std::equality_comparable<M>) {
    return a == b;
  } else {
    static_assert(ProtobufMessage<M>,
                  "this message has no operator==: add one, `= default` suffices, or pass a "
                  "condition: expect<M>([](const M& m) { return ...; })");
    return equal_protobuf(message_type<M>(), &a, &b);
  }
}

}  // namespace internal

}  // namespace goakt
