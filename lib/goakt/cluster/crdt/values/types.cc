#include "goakt/cluster/crdt/values/types.h"

#include "goakt/base/assert.h"
#include "goakt/base/uuid.h"

namespace goakt::crdt {

AnyType::AnyType(Value value, Type type) : value_(std::move(value)) {
  GOAKT_ASSERT(value_.type() == type);
}

AnyType& AnyType::operator=(const AnyType& other) {
  if (lent_ != nullptr) {
    lent_->has_changed |= value_.merge(other.value_);
  } else {
    value_ = other.value_;
    own_id_.clear();  // the new state may lack writes that were made under this id
  }
  return *this;
}

Writer& AnyType::own_writer() {
  if (own_id_.empty()) own_id_ = Uuid::random().to_string();
  own_.id = own_id_;
  own_.now = SystemClock::instance().wall();
  return own_;
}

}  // namespace goakt::crdt
