#pragma once

// The protobuf message goakt::DeliveryFailed. A durable grain gets it, once, when a message or a
// reminder that it has limited with Durable::max_attempts has become a dead letter. Its fields are:
//
//   receiver    KIND/NAME of the grain that has refused the message
//   reminder    the name of the reminder; empty for a message of send()
//   message     the original, as a google.protobuf.Any
//   error       the text of the error of the last attempt
//   error_type  the type name of that error, such as "shop.SoldOut"
//
// <goakt/goakt.h> does not include this header, because it includes protobuf.

// The generated header uses GOAKT_API.
#include "goakt/base/export.h"
#include "goakt/durable/storage/delivery_failed.pb.h"
