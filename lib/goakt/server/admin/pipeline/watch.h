#pragma once

#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/forwarding/forwarder.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

// Implements the query parameter `watch` of read requests: responds with a stream of
// {"type": "added|changed|removed", "object": {...}}. The request is repeated every `intervalMs`
// (2000), and the differences are sent. Of a list only the first page is watched. The forwarder
// must outlive the stream.
HandlerResult watch(const Request& request, const Forwarder& forwarder,
                    AdminMetrics& admin_metrics);

}  // namespace goakt::admin
