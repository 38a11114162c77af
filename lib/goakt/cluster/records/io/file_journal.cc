#include "goakt/cluster/records/io/file_journal.h"

#include "goakt/base/assert.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/hash.h"
#include "goakt/base/replace_file.h"

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <fcntl.h>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace goakt::records {

namespace {

// The length and the checksum.
constexpr std::size_t kFrameHeaderBytes = 2 * sizeof(std::uint64_t);

std::string frame_of(const Batch& batch) {
  const std::string bytes = encode_rows(batch.rows);
  std::string frame;
  append_big_endian<std::uint64_t>(frame, bytes.size());
  append_big_endian<std::uint64_t>(frame, stable_hash(bytes));
  return frame + bytes;
}

// Returns false, and leaves `rest` as it is, unless that begins with a complete batch.
bool take_frame(std::string_view& rest, Batch& batch) {
  if (rest.size() < kFrameHeaderBytes) return false;
  const auto length = load_big_endian<std::uint64_t>(rest.data());
  const auto checksum = load_big_endian<std::uint64_t>(rest.data() + sizeof length);
  const std::string_view bytes = rest.substr(kFrameHeaderBytes, length);
  if (stable_hash(bytes) != checksum || !decode_rows(bytes, batch.rows)) return false;
  rest.remove_prefix(kFrameHeaderBytes + bytes.size());
  return true;
}

tl::unexpected<Error> journal_file_error(const std::string& path, int number) {
  return fail(ErrorCode::internal, path + ": " + std::generic_category().message(number));
}

Status append_to_file(const std::string& path, std::string_view frame) {
  const int file = ::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (file < 0) return journal_file_error(path, errno);
  errno = ENOSPC;  // A short write sets none.
  const bool is_written =
      ::write(file, frame.data(), frame.size()) == std::ssize(frame) && ::fsync(file) == 0;
  const int number = errno;
  ::close(file);
  if (!is_written) return journal_file_error(path, number);
  return {};
}

}  // namespace

// It blocks, but only once, and so a node whose records never change needs no thread.
coro::Task<Result<std::optional<Batch>>> FileJournal::read() {
  if (has_read_) co_return std::optional<Batch>();
  std::string bytes;
  if (std::error_code ignored; std::filesystem::is_regular_file(path_, ignored)) {
    auto content = read_file(path_, SIZE_MAX);
    if (!content) co_return fail(ErrorCode::internal, content.error().message());
    bytes = *std::move(content);
  }
  std::string_view rest = bytes;
  Batch all;
  all.is_whole = true;
  for (Batch next; take_frame(rest, next); next.rows.clear()) {
    growth_.add(next);
    all.rows.insert(all.rows.end(), next.rows.begin(), next.rows.end());
  }
  has_read_ = true;
  can_continue_ = !bytes.empty() && rest.empty();
  co_return std::optional<Batch>(std::move(all));
}

coro::Task<Result<bool>> FileJournal::append(Batch batch) {
  if (!has_read_) co_return false;
  GOAKT_ASSERT(batch.is_whole || can_continue_);
  const auto write = batch.is_whole ? &replace_data_file : &append_to_file;
  const auto begin = [this, write, frame = frame_of(batch)](const Callback<void>& done) {
    writer_.submit([path = path_, write, frame, done] { done(write(path, frame)); });
  };
  auto writing = coro::Strand::current().call_posted<void>(begin);
  Status written = co_await writing;
  can_continue_ = written.has_value();
  if (!written) co_return unexpected(std::move(written).error());
  growth_.add(batch);
  co_return true;
}

}  // namespace goakt::records
