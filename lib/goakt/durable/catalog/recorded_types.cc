#include "goakt/durable/catalog/recorded_types.h"

#include "goakt/base/mutex.h"

namespace goakt::internal {

namespace {

struct RecordedTypes {
  static RecordedTypes& instance() {
    static RecordedTypes types;
    return types;
  }

  Mutex mutex;
  std::vector<const MessageType& (*)()> functions GOAKT_GUARDED_BY(mutex);
};

}  // namespace

bool add_recorded_type(const MessageType& (*type)()) {
  RecordedTypes& recorded = RecordedTypes::instance();
  MutexLock lock(recorded.mutex);
  recorded.functions.push_back(type);
  return true;
}

std::vector<const MessageType*> recorded_types() {
  RecordedTypes& recorded = RecordedTypes::instance();
  MutexLock lock(recorded.mutex);
  std::vector<const MessageType*> types;
  for (const auto type : recorded.functions) types.push_back(&type());
  return types;
}

}  // namespace goakt::internal
