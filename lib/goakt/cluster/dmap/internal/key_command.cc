#include "goakt/cluster/dmap/internal/key_command.h"

#include "goakt/base/text.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/replies.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <utility>

namespace goakt::dmap::internal {

namespace {

using Kind = KeyCommand::Kind;
using Condition = KeyCommand::Condition;

struct CommandForm {
  std::string_view name;
  Kind kind;
  // Including the name of the command.
  std::size_t least_arguments;
};

constexpr std::array kForms{
    CommandForm{"dm.get", Kind::get, 3},
    CommandForm{"dm.put", Kind::put, 4},
    CommandForm{"dm.del", Kind::remove, 3},
    CommandForm{"dm.incr", Kind::add, 4},
    CommandForm{"dm.decr", Kind::add, 4},
    CommandForm{"dm.expire", Kind::expire, 4},
    CommandForm{"dm.pexpire", Kind::expire, 4},
    CommandForm{"dm.lock", Kind::lock, 4},
    CommandForm{"dm.unlock", Kind::unlock, 4},
    CommandForm{"goaktd.write", Kind::write_version, 5},
    CommandForm{"goaktd.remove", Kind::remove_version, 4},
    CommandForm{"goaktd.renew", Kind::renew, 5},
};

Result<double> parse_float(std::string_view text) {
  const auto value = parse_real(text);
  if (value && std::isfinite(*value)) return *value;
  return reply_error("ERR strconv.ParseFloat: parsing \"" + std::string(text) +
                     "\": invalid syntax");
}

// Converts seconds to milliseconds, as far as they can be represented.
std::int64_t to_milliseconds(double seconds) {
  constexpr double kLimit = 1e15;
  return static_cast<std::int64_t>(std::clamp(seconds * 1000, -kLimit, kLimit));
}

Result<std::int64_t> parse_seconds(std::string_view text) {
  GOAKT_TRY(const double seconds, parse_float(text));
  return to_milliseconds(seconds);
}

Result<std::int64_t> parse_milliseconds(std::string_view text) {
  return parse_number<std::int64_t>(text, "ParseInt");
}

// Parses NX, XX, EX, PX, EXAT and PXAT. Of several expiries, the first in this order counts.
Status parse_options(const Arguments& arguments, std::size_t first, KeyCommand& command) {
  constexpr std::array<std::string_view, 4> kExpiries{"EX", "PX", "EXAT", "PXAT"};
  std::size_t chosen = kExpiries.size();
  for (std::size_t i = first; i < arguments.size(); ++i) {
    const std::string option = upper_case(arguments[i]);
    if (option == "NX") {
      command.condition = Condition::if_absent;
    } else if (option == "XX") {
      if (command.condition == Condition::none) command.condition = Condition::if_present;
    } else {
      const auto found = std::find(kExpiries.begin(), kExpiries.end(), option);
      if (found == kExpiries.end() || ++i == arguments.size())
        return reply_error("ERR syntax error");
      const auto index = static_cast<std::size_t>(found - kExpiries.begin());
      GOAKT_TRY(const std::int64_t value,
                index % 2 == 0 ? parse_seconds(arguments[i]) : parse_milliseconds(arguments[i]));
      if (index < chosen) {
        chosen = index;
        command.expiry = {index < 2 ? Expiry::Kind::after : Expiry::Kind::at, value};
      }
    }
  }
  return {};
}

Result<std::string> parse_token(std::string_view text) {
  for (const char c : text) {
    if (hex_digit(c) >= 0) continue;
    const std::string code = upper_case(hex_encode(std::string_view(&c, 1)));
    return reply_error("ERR encoding/hex: invalid byte: U+00" + code + " '" + c + "'");
  }
  if (text.size() % 2 != 0) return reply_error("ERR encoding/hex: odd length hex string");
  return std::string(text);
}

Status parse_arguments(const Arguments& arguments, std::string_view name, KeyCommand& command) {
  switch (command.kind) {
    case Kind::get: {
      GOAKT_TRY(command.is_raw, parse_flag(arguments, 3, "RW"));
      break;
    }
    case Kind::put:
      command.value = arguments[3];
      return parse_options(arguments, 4, command);
    case Kind::remove:
      break;
    case Kind::add: {
      GOAKT_TRY(const std::int64_t delta, parse_number<std::int64_t>(arguments[3], "Atoi"));
      const bool is_negative = name == "dm.decr";
      command.delta =
          is_negative ? static_cast<std::int64_t>(-static_cast<std::uint64_t>(delta)) : delta;
      break;
    }
    case Kind::expire: {
      GOAKT_TRY(const std::int64_t value, name == "dm.expire" ? parse_seconds(arguments[3])
                                                              : parse_milliseconds(arguments[3]));
      command.expiry = {Expiry::Kind::after, value};
      break;
    }
    case Kind::lock: {
      GOAKT_TRY(const std::int64_t wait, parse_seconds(arguments[3]));
      command.wait = std::chrono::milliseconds(std::clamp<std::int64_t>(wait, 0, 3'600'000));
      return parse_options(arguments, 4, command);
    }
    case Kind::unlock: {
      command.value = arguments[3];
      GOAKT_CHECK(parse_token(command.value));
      break;
    }
    case Kind::write_version:
    case Kind::remove_version: {
      GOAKT_TRY(command.version, parse_number<std::int64_t>(arguments[3], "ParseInt"));
      if (command.kind == Kind::remove_version) break;
      command.value = arguments[4];
      return parse_options(arguments, 5, command);
    }
    case Kind::renew:
      return parse_options(arguments, 3, command);
  }
  return {};
}

Result<KeyCommand> parse_form(const CommandForm& form, const Arguments& arguments) {
  if (arguments.size() < form.least_arguments) return wrong_arguments(arguments);
  KeyCommand command{.kind = form.kind, .map = arguments[1], .key = arguments[2]};
  GOAKT_CHECK(parse_arguments(arguments, form.name, command));
  if (command.key.size() > kMaxKey) return reply_error("KEYTOOLARGE key too large");
  return command;
}

std::int64_t expiry_at(const Expiry& expiry, const Entry* current, std::int64_t now) {
  switch (expiry.kind) {
    case Expiry::Kind::after:
      // The sum cannot overflow: parsed numbers of seconds are limited, and others are cut here.
      return expiry.milliseconds == 0
                 ? 0
                 : now / 1'000'000 +
                       std::min<std::int64_t>(expiry.milliseconds, 1'000'000'000'000'000);
    case Expiry::Kind::at:
      return expiry.milliseconds;
    case Expiry::Kind::keep:
      break;
  }
  return current != nullptr ? current->expiry : 0;
}

void append_entry(std::string& reply, const Entry* entry, bool is_raw) {
  if (entry == nullptr)
    append_null(reply);
  else if (is_raw)
    append_bulk(reply, entry->encode());
  else
    append_bulk(reply, entry->value);
}

}  // namespace

std::optional<Result<KeyCommand>> parse_key_command(const Arguments& arguments) {
  std::string_view name = arguments[0];
  const bool is_for_owner = name.starts_with(kOwnerPrefix);
  if (is_for_owner) name.remove_prefix(kOwnerPrefix.size());
  for (const CommandForm& form : kForms) {
    if (!equal_ignoring_case(name, form.name)) continue;
    auto command = parse_form(form, arguments);
    if (command) command->is_for_owner = is_for_owner;
    return command;
  }
  return std::nullopt;
}

Change decide(const KeyCommand& command, const Entry* current, std::int64_t now,
              std::string& buffer, std::string& reply) {
  // The version must increase even if the clock of the previous owner was ahead.
  const std::int64_t timestamp = current != nullptr ? std::max(now, current->timestamp + 1) : now;
  const auto store = [&](std::string_view value, std::int64_t expiry) {
    return Change{Change::Kind::store,
                  {.key = command.key,
                   .expiry = expiry,
                   .timestamp = timestamp,
                   .last_access = 0,
                   .value = value}};
  };
  const auto refuse = [&](std::string_view error) {
    append_error(reply, error);
    return Change{};
  };

  switch (command.kind) {
    case Kind::get:
      if (current == nullptr) return refuse("KEYNOTFOUND key not found");
      append_entry(reply, current, command.is_raw);
      return {};

    case Kind::put: {
      if (command.condition == Condition::if_absent && current != nullptr)
        return refuse("KEYFOUND key found");
      if (command.condition == Condition::if_present && current == nullptr)
        return refuse("KEYNOTFOUND key not found");
      append_simple(reply, "OK");
      return store(command.value, expiry_at(command.expiry, nullptr, now));
    }

    case Kind::remove:
      append_integer(reply, 1);
      return {current != nullptr ? Change::Kind::erase : Change::Kind::none};

    case Kind::add: {
      // Olric counts from 0 if the value is no number.
      std::int64_t value = 0;
      if (current != nullptr)
        value = parse_number<std::int64_t>(current->value, "Atoi").value_or(0);
      value = static_cast<std::int64_t>(static_cast<std::uint64_t>(value) +
                                        static_cast<std::uint64_t>(command.delta));
      append_integer(reply, value);
      buffer = std::to_string(value);
      return store(buffer, expiry_at({}, current, now));
    }

    case Kind::expire:
      append_simple(reply, "OK");
      if (current == nullptr) return {};
      return store(current->value, expiry_at(command.expiry, current, now));

    case Kind::lock: {
      if (current != nullptr) return refuse("LOCKNOTACQUIRED lock not acquired");
      // A token that no other lock has.
      const std::string unique = std::string(command.key) + ' ' + std::to_string(timestamp);
      for (const std::uint64_t word : {xxh3(unique), xxh64(unique)})
        buffer.append(reinterpret_cast<const char*>(&word), sizeof(word));
      append_simple(reply, hex_encode(buffer));
      return store(buffer, expiry_at(command.expiry, nullptr, now));
    }

    case Kind::unlock: {
      const bool is_holder = current != nullptr && hex_decode(command.value) == current->value;
      if (!is_holder) return refuse("NOSUCHLOCK no such lock");
      append_simple(reply, "OK");
      return {Change::Kind::erase};
    }

    case Kind::write_version: {
      const bool applies = (current != nullptr ? current->timestamp : 0) == command.version;
      append_array(reply, 2);
      append_integer(reply, applies ? 1 : 0);
      if (!applies) {
        append_entry(reply, current, true);
        return {};
      }
      const Change change = store(command.value, expiry_at(command.expiry, current, now));
      append_entry(reply, &change.entry, true);
      return change;
    }

    case Kind::remove_version: {
      const bool applies = current == nullptr || current->timestamp == command.version;
      append_array(reply, 2);
      append_integer(reply, applies ? 1 : 0);
      append_entry(reply, applies ? nullptr : current, true);
      return {applies && current != nullptr ? Change::Kind::erase : Change::Kind::none};
    }

    case Kind::renew: {
      append_integer(reply, current != nullptr ? 1 : 0);
      if (current == nullptr) return {};
      Change change = store(current->value, expiry_at(command.expiry, current, now));
      change.entry.timestamp = current->timestamp;
      return change;
    }
  }
  return {};
}

}  // namespace goakt::dmap::internal
