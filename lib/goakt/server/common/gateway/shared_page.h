#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/server/common/gateway/event_reader.h"
#include "goakt/server/common/gateway/feed.h"
#include "goakt/server/common/live_body.h"
#include "goakt/server/common/object_writer.h"

#include <array>
#include <string>

namespace goakt::server {

// A page of events of durable grains that is sent to many HTTP clients. The page is encoded only
// once for each output format, and the clients share the text. A client that may see only some of
// the events gets a separate encoding. Not thread-safe.
class SharedPage {
 public:
  // The texts count against `unsent` until the last connection has sent them.
  SharedPage(const PrintedPage& page, Quota& unsent) : page_(page), unsent_(unsent) {}

  SharedText text(ObjectWriter::Format format, const EventFilter& filter);
  // Returns the body of a response that does not follow the events.
  std::string json(const EventFilter& filter) const;

 private:
  SharedText encode(ObjectWriter::Format format, const EventFilter& filter) const;

  const PrintedPage& page_;
  Quota& unsent_;
  std::array<SharedText, 2> texts_;
};

}  // namespace goakt::server
