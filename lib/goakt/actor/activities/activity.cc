#include "goakt/actor/activities/activity.h"

// The generated source is compiled here, after the definition of GOAKT_API.
#include "goakt/actor/activities/activity.pb.cc"
