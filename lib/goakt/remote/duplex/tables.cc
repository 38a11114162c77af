#include "goakt/remote/duplex/tables.h"

#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/duplex/internal/cursor.h"

namespace goakt::duplex {

namespace {

// Longer texts get no id. The limit bounds the tables, and how much a short message can expand.
constexpr std::size_t kMaxTextSize = 4096;

}  // namespace

std::uint64_t OutboundTables::id_of(TableKind kind, std::string_view text, wire::Buffer& out) {
  if (!is_enabled_ || text.empty() || text.size() > kMaxTextSize) return 0;
  auto& ids = ids_[static_cast<std::size_t>(kind)];
  if (const auto found = ids.find(text); found != ids.end()) return found->second;
  if (ids.size() == kTableSize) return 0;
  const std::uint64_t id = ids.size() + 1;
  ids.emplace(text, id);
  wire::Buffer body;
  *body.extend(1) = static_cast<char>(kind);
  append_varint(body, id);
  append_text(body, text);
  append_frame(out, {.type = FrameType::table, .lane = lane_}, body.view());
  return id;
}

Status InboundTables::add(std::string_view body) {
  Cursor cursor(body);
  const auto kind = cursor.big_endian<std::uint8_t>();
  const std::uint64_t id = cursor.varint();
  const std::string_view text = cursor.text();
  if (!cursor.is_complete() || kind >= texts_.size() || id == 0 || text.empty() ||
      text.size() > kMaxTextSize)
    return malformed("invalid table entry");
  auto& texts = texts_[kind];
  if (const auto found = texts.find(id); found != texts.end()) {
    if (found->second.text != text) return malformed("a table entry has changed");
    return {};
  }
  if (texts.size() == kTableSize) return malformed("a table is full");
  texts.emplace(id, Text{std::string(text), static_cast<std::uint32_t>(texts.size() + 1)});
  return {};
}

InboundTables::Entry InboundTables::find(TableKind kind, std::uint64_t id) const {
  const auto& texts = texts_[static_cast<std::size_t>(kind)];
  const auto found = texts.find(id);
  return found == texts.end() ? Entry() : Entry{found->second.text, found->second.number};
}

}  // namespace goakt::duplex
