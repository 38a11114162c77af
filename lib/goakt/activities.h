#pragma once

// Activities and their HTTP client; see docs/guides/calling-a-service.md. They are not part of
// <goakt/goakt.h>, so that actors without protobuf messages compile faster.

#include "goakt/actor/activities/activity.h"
#include "goakt/outbound/http_client.h"
