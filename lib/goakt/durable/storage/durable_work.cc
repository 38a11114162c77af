#include "goakt/durable/storage/durable_work.h"

#include <utility>

namespace goakt::storage {

namespace {

constexpr std::string_view kExpiryLabel = ".expiry";
constexpr std::string_view kPositionLabel = ".position";
constexpr std::string_view kActivityPrefix = "activity:";
constexpr std::string_view kStoredActivityType = "goakt.StoredActivity";

}  // namespace

std::string label_of(const RowKey& key) {
  if (key.kind == RowKind::expiry) return std::string(kExpiryLabel);
  if (key.kind == RowKind::position) return std::string(kPositionLabel);
  return key.kind == RowKind::activity ? std::string(kActivityPrefix).append(key.name) : key.name;
}

RowKey key_of_label(std::string_view label) {
  if (label.empty()) return {};
  if (label == kExpiryLabel) return {RowKind::expiry};
  if (label == kPositionLabel) return {RowKind::position};
  if (label.starts_with(kActivityPrefix) && label != kActivityPrefix)
    return {RowKind::activity, std::string(label.substr(kActivityPrefix.size()))};
  return {RowKind::reminder, std::string(label)};
}

Value unfinished_activity(std::string stored) {
  return {std::string(kStoredActivityType), std::move(stored)};
}

bool is_unfinished_activity(const Value& message) {
  return message.type == kStoredActivityType;
}

}  // namespace goakt::storage
