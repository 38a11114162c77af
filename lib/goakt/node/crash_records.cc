#include "goakt/node/crash_records.h"

#include <goakt/cluster/records/observations.pb.h>

#include <cstdint>
#include <optional>
#include <string>

namespace goakt::node {

namespace {

std::string key_of_crash(const CrashNote& note) {
  return note.process.node + "/" + std::to_string(note.process.birthdate);
}

std::string encode_crash(const CrashNote& note) {
  goaktd::records::v1::Crash stored;
  stored.set_node(note.process.node);
  stored.set_birthdate(note.process.birthdate);
  stored.set_sequence(note.sequence);
  stored.set_time(note.time.time_since_epoch().count());
  if (note.blame) {
    auto& blame = *stored.mutable_blame();
    blame.set_actor(note.blame->actor);
    blame.set_kind(note.blame->kind);
    blame.set_message_type(note.blame->message_type);
    blame.set_digest(note.blame->digest);
    blame.set_cause(note.blame->cause);
  }
  stored.set_is_first_attempt(note.is_first_attempt);
  for (std::uint32_t bit = 0; bit < note.resumed.bits.size(); ++bit)
    if (note.resumed.bits.test(bit)) stored.add_resumed(bit);
  stored.set_takeovers(note.takeovers);
  stored.set_takeovers_since(note.takeovers_since.time_since_epoch().count());
  stored.set_has_ended(note.has_ended);
  stored.set_is_back(note.is_back);
  stored.set_is_actor_released(note.is_actor_released);
  stored.set_is_type_released(note.is_type_released);
  stored.set_are_takeovers_released(note.are_takeovers_released);
  return stored.SerializeAsString();
}

std::optional<CrashNote> decode_crash(const std::string& bytes) {
  goaktd::records::v1::Crash stored;
  if (!stored.ParseFromString(bytes) || stored.node().empty() || stored.time() < 0 ||
      stored.time() > static_cast<std::int64_t>(kMaxNoteTime))
    return std::nullopt;
  CrashNote note{.process = {stored.node(), stored.birthdate()},
                 .sequence = stored.sequence(),
                 .time = WallTime(Duration(stored.time())),
                 .is_first_attempt = stored.is_first_attempt(),
                 .takeovers = stored.takeovers(),
                 .takeovers_since = WallTime(Duration(stored.takeovers_since())),
                 .has_ended = stored.has_ended(),
                 .is_back = stored.is_back(),
                 .is_actor_released = stored.is_actor_released(),
                 .is_type_released = stored.is_type_released(),
                 .are_takeovers_released = stored.are_takeovers_released()};
  if (const auto& blame = stored.blame(); stored.has_blame())
    note.blame =
        Blame{blame.actor(), blame.kind(), blame.message_type(), blame.digest(), blame.cause()};
  for (const std::uint32_t bit : stored.resumed())
    note.resumed.bits.set(bit % note.resumed.bits.size());
  return note;
}

CrashNote merge_crashes(const CrashNote& one, const CrashNote& other) {
  CrashLog log;
  log.add(one);
  log.add(other);
  return log.notes().front();
}

}  // namespace

const records::Kind<CrashNote> kCrashes{"crash", &encode_crash, &decode_crash,
                                        records::InOutage::accepted, &merge_crashes};

CrashLog crash_log_of(const std::vector<records::Record<CrashNote>>& stored) {
  CrashLog log;
  for (const auto& record : stored) log.add(record.value);
  return log;
}

void write_crash_log(const CrashLog& stored, const CrashLog& wanted,
                     records::Transaction& transaction) {
  for (const CrashNote& note : stored.notes())
    if (wanted.find(note.process) == nullptr) transaction.remove(kCrashes, key_of_crash(note));
  for (const CrashNote& note : wanted.notes())
    if (const CrashNote* const known = stored.find(note.process); !known || *known != note)
      transaction.put(kCrashes, key_of_crash(note), note);
}

}  // namespace goakt::node
