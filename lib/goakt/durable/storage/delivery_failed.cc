#include "goakt/durable/storage/delivery_failed.h"

// The generated source is compiled here, after the definition of GOAKT_API.
#include "goakt/durable/storage/delivery_failed.pb.cc"
