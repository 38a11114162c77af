// A projection and the source of its events, for tests/support/projections.py. With the variable
// PROJECTION_IS_NEWER, it is a later version, which accepts negative numbers and follows texts.
// The plugin projection_next is a build whose source records a type that this one does not know.
// PROJECTION_KEEPS_DOCUMENTS selects a projection that stores the events in its state.
#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string_view>

namespace {

using goakt::Recorded;
using google::protobuf::DoubleValue;
using google::protobuf::Empty;
using google::protobuf::Int32Value;
using google::protobuf::Int64Value;
using google::protobuf::ListValue;
using google::protobuf::StringValue;
using google::protobuf::Struct;
using google::protobuf::UInt32Value;

// Its event ends the process without a signal, as a lack of memory would.
constexpr std::int32_t kFatalNumber = -137;

class Source final : public goakt::Durable<Empty> {
  void record_number(const Int32Value& number) { record(number); }

  void record_text(const StringValue& text) { record(text); }

  void record_document(const Struct& document) { record(document); }

  void record_ones(const UInt32Value& count) {
    Int32Value one;
    one.set_value(1);
    for (std::uint32_t i = 0; i < count.value(); ++i) record(one);
  }

  // Commits one event after the other until that time, in seconds since 1970.
  void record_until(const DoubleValue& end, goakt::ReceiveContext& ctx) {
    const std::chrono::duration<double> now = std::chrono::system_clock::now().time_since_epoch();
    if (now.count() >= end.value()) return;
    UInt32Value count;
    count.set_value(1);
    record_ones(count);
    ctx.tell(ctx.self(), end);
  }

 public:
  static constexpr std::string_view kind = "source";
  static constexpr auto handles =
      goakt::handlers(&Source::record_number, &Source::record_text, &Source::record_document,
                      &Source::record_ones, &Source::record_until);
  static constexpr auto exposes = goakt::messages<UInt32Value>();
};

class Sum : public goakt::Projection<Int64Value> {
 protected:
  void increase(std::int64_t amount) { change().set_value(state().value() + amount); }

 public:
  void add_positive(const Recorded<Int32Value>& number) {
    if (number->value() == kFatalNumber) std::_Exit(137);
    increase(number->value());
    if (number->value() < 0) throw std::runtime_error("a negative number");
  }

  Int64Value get(const Empty&) const { return state(); }

  static constexpr std::string_view kind = "sum";
  static constexpr auto handles = goakt::handlers(&Sum::add_positive, &Sum::get);
};

class NewerSum final : public Sum {
  void add(const Recorded<Int32Value>& number) { increase(number->value()); }

  void add_length(const Recorded<StringValue>& text) { increase(std::ssize(text->value())); }

 public:
  static constexpr auto handles = goakt::handlers(&NewerSum::add, &NewerSum::add_length, &Sum::get);
};

class Archive final : public goakt::Projection<ListValue> {
  void add(const Recorded<Struct>& document) {
    *change().add_values()->mutable_struct_value()->mutable_fields() = document->fields();
  }

  ListValue get(const Empty&) const { return state(); }

 public:
  static constexpr std::string_view kind = Sum::kind;
  static constexpr auto handles = goakt::handlers(&Archive::add, &Archive::get);
};

#ifdef PROJECTION_NEXT
class Tips final : public goakt::Durable<Empty> {
  void record_tip(const Int64Value& tip) { record(tip); }

 public:
  static constexpr std::string_view kind = "tips";
  static constexpr auto handles = goakt::handlers(&Tips::record_tip);
};

class SumWithTips final : public Sum {
  void add_tip(const Recorded<Int64Value>& tip) { increase(tip->value()); }

 public:
  static constexpr auto handles =
      goakt::handlers(&Sum::add_positive, &SumWithTips::add_tip, &Sum::get);
};
#endif

}  // namespace

GOAKT_PLUGIN("projection", plugin) {
  plugin.grain<Source>();
#ifdef PROJECTION_NEXT
  plugin.grain<Tips>();
  using DefaultSum = SumWithTips;
#else
  using DefaultSum = Sum;
#endif
  if (std::getenv("PROJECTION_IS_NEWER") != nullptr)
    plugin.grain<NewerSum>();
  else if (std::getenv("PROJECTION_KEEPS_DOCUMENTS") != nullptr)
    plugin.grain<Archive>();
  else
    plugin.grain<DefaultSum>();
}
