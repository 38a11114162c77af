#include "goakt/durable/activities/activity.h"

// The generated source is compiled here, after the definition of GOAKT_API.
#include "goakt/durable/activities/activity.pb.cc"
