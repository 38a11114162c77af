#include "goakt/server/common/gateway/shared_page.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::server {

SharedText SharedPage::text(ObjectWriter::Format format, const EventFilter& filter) {
  if (filter && !std::ranges::all_of(page_.events, std::cref(filter), &PrintedEvent::actor))
    return encode(format, filter);
  SharedText& shared = texts_[static_cast<std::size_t>(format)];
  if (!shared) shared = encode(format, {});
  return shared;
}

std::string SharedPage::json(const EventFilter& filter) const {
  if (!filter) return page_.json();
  PrintedPage visible = page_;
  std::erase_if(visible.events, [&](const PrintedEvent& event) { return !filter(event.actor); });
  return visible.json();
}

SharedText SharedPage::encode(ObjectWriter::Format format, const EventFilter& filter) const {
  const auto held = std::make_shared<std::pair<std::string, Quota::Share>>();
  auto& [text, share] = *held;
  for (const PrintedEvent& event : page_.events)
    if (!filter || filter(event.actor))
      ObjectWriter::encode(text, format, event.json, event.cursor.text());
  share = unsent_.take(text.size());
  return SharedText(held, &text);
}

}  // namespace goakt::server
