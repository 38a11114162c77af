#include "goakt/durable/storage/postgres/internal/columns.h"

#include <chrono>

namespace goakt::storage::postgres {

namespace {

std::string_view name_of_op(Effect::Op op) {
  switch (op) {
    case Effect::Op::send:
      return "send";
    case Effect::Op::done:
      return "done";
    case Effect::Op::fail:
      return "fail";
    case Effect::Op::give_up:
      return "give_up";
    case Effect::Op::forget:
      return "forget";
    case Effect::Op::remind:
      return "remind";
    case Effect::Op::remind_at:
      return "remind_at";
    case Effect::Op::event:
      return "event";
    case Effect::Op::reply:
      return "reply";
    case Effect::Op::release:
      return "release";
  }
  return {};
}

// Returns the number that the function `save` needs for an effect.
Parameter number_of(const Effect& effect) {
  if (effect.op == Effect::Op::release) return in_milliseconds(kTombstoneTime);
  return bigint(effect.number);
}

}  // namespace

void IndexColumns::add(const Parameter& id, const Indexed& indexed) {
  stamps.add(text(indexed.stamp));
  digests.add(bigint(indexed.digest()));
  for (const IndexEntry& entry : indexed.entries) {
    owners.add(id);
    fields.add(text(entry.field));
    values.add_bytes(entry.value);
  }
}

void IndexColumns::add_null() {
  stamps.add_null();
  digests.add_null();
}

void SaveColumns::add(const Save& save) {
  const Parameter id = text(save.id);
  ids.add(id);
  tokens.add(uuid(save.token));
  ops.add_bytes("save");
  numbers.add(bigint(save.version));
  creations.add(bigint(save.created));
  if (save.state) {
    keys.add(text(save.state->type));
    bodies.add_bytes(save.state->bytes);
    index.add(id, save.indexed);
  } else {
    index.add_null();
    keys.add_null();
    bodies.add_null();
  }
  for (const Effect& effect : save.effects) {
    if (!effect.schedule.empty()) add_effect(id, "schedule", bigint(0), effect.schedule, {});
    add_effect(id, name_of_op(effect.op), number_of(effect), effect.key, effect.body);
  }
}

void SaveColumns::add_effect(const Parameter& id, std::string_view op, const Parameter& number,
                             std::string_view key, std::string_view body) {
  ids.add(id);
  tokens.add_null();
  ops.add_bytes(op);
  numbers.add(number);
  creations.add_null();
  keys.add(text(key));
  bodies.add_bytes(body);
  index.add_null();
}

}  // namespace goakt::storage::postgres
