// Kinds that copy a text into every sort of payload, and quote it in every sort of error, for
// test_viewers.py.
#include <goakt/activities.h>
#include <goakt/data.h>
#include <goakt/goakt.h>

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace {

using goakt::ReceiveContext;
using goakt::Status;
using google::protobuf::BytesValue;
using google::protobuf::StringValue;
using Texts = goakt::crdt::Replicated<goakt::crdt::Set<std::string>>;

Status refusal_of(const std::string& text) {
  return goakt::fail("marker.Refused", "cannot use " + text);
}

struct Delivery {
  static constexpr std::string_view kind = "delivery";

  Status run(const StringValue& text, goakt::ActivityContext&) { return refusal_of(text.value()); }
};

class Keeper final : public goakt::Durable<StringValue> {
  StringValue keep(const StringValue& text) {
    BytesValue refused;
    refused.set_value(text.value());
    record(text);
    remind(this, text, std::chrono::hours(1), "later");
    send<Keeper>("other", refused);
    start<Delivery>(this, "deliver", text);
    return change() = text;
  }

  Status refuse(const BytesValue& text) { return refusal_of(text.value()); }

  void accept(const goakt::ActivityAccepted&) {}

  void give_up(const goakt::ActivityFailed&) {}

 public:
  static constexpr std::string_view kind = "keeper";
  static constexpr auto handles =
      goakt::handlers(&Keeper::keep, &Keeper::refuse, &Keeper::accept, &Keeper::give_up);
  static constexpr auto indexes = goakt::indexes("value");
};

class Digest final : public goakt::Projection<StringValue> {
  void add(const goakt::Recorded<StringValue>& text) { throw std::runtime_error(text->value()); }

 public:
  static constexpr std::string_view kind = "digest";
  static constexpr auto handles = goakt::handlers(&Digest::add);
};

class Holder final : public goakt::Actor {
  Status hold(const StringValue& text, ReceiveContext& ctx) {
    text_ = text.value();
    ctx.subscribe("news");
    GOAKT_CHECK(Texts(ctx.system(), "texts").update([&](auto& texts) { texts.add(text_); }));
    return refusal_of(text_);
  }

  void suspend(const BytesValue& text, ReceiveContext& ctx) {
    ctx.err(refusal_of(text.value()).error());
  }

  std::string text_;

 public:
  std::optional<std::string> save_snapshot() const override {
    if (text_.empty()) return std::nullopt;
    throw std::runtime_error(text_);
  }

  static constexpr auto handles = goakt::handlers(&Holder::hold, &Holder::suspend);
};

}  // namespace

GOAKT_PLUGIN("marker", plugin) {
  plugin.activity<Delivery>({.attempts = 0});
  plugin.grain<Keeper>();
  plugin.grain<Digest>();
  plugin.actor<Holder>("marker.holder");
  plugin.readiness_check("texts", [](goakt::ActorSystem& system) {
    const auto texts = Texts(system, "texts").get().elements();
    return texts.empty() ? Status() : refusal_of(*texts.begin());
  });
}
