#include "goakt/cluster/store/store.h"

namespace goakt::cluster {

Store::~Store() = default;

}  // namespace goakt::cluster
