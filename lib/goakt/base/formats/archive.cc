#include "goakt/base/formats/archive.h"

#include <archive.h>
#include <archive_entry.h>
#include <ctime>
#include <memory>

namespace goakt {

namespace {

la_ssize_t append(archive*, void* bytes, const void* data, std::size_t size) {
  static_cast<std::string*>(bytes)->append(static_cast<const char*>(data), size);
  return static_cast<la_ssize_t>(size);
}

bool open_in_memory(archive* out, std::string& bytes) {
  return archive_write_add_filter_zstd(out) == ARCHIVE_OK &&
         archive_write_set_format_pax_restricted(out) == ARCHIVE_OK &&
         // The zstd program rejects padding behind the compressed data.
         archive_write_set_bytes_in_last_block(out, 1) == ARCHIVE_OK &&
         archive_write_open(out, &bytes, nullptr, append, nullptr) == ARCHIVE_OK;
}

bool add_file(archive* out, const ArchiveFile& file) {
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                       archive_entry_free);
  archive_entry_set_pathname(entry.get(), file.path.c_str());
  archive_entry_set_size(entry.get(), static_cast<la_int64_t>(file.content.size()));
  archive_entry_set_filetype(entry.get(), AE_IFREG);
  archive_entry_set_perm(entry.get(), 0600);
  archive_entry_set_mtime(entry.get(), std::time(nullptr), 0);
  return archive_write_header(out, entry.get()) >= ARCHIVE_WARN &&
         archive_write_data(out, file.content.data(), file.content.size()) ==
             std::ssize(file.content);
}

}  // namespace

tl::expected<std::string, std::string> make_archive(std::span<const ArchiveFile> files) {
  std::string bytes;
  const std::unique_ptr<archive, int (*)(archive*)> out(archive_write_new(), archive_write_free);
  bool is_good = out && open_in_memory(out.get(), bytes);
  for (const ArchiveFile& file : files) is_good = is_good && add_file(out.get(), file);
  if (is_good && archive_write_close(out.get()) == ARCHIVE_OK) return bytes;
  const char* const reason = out ? archive_error_string(out.get()) : nullptr;
  return tl::unexpected(std::string("cannot create the archive: ") +
                        (reason ? reason : "out of memory"));
}

}  // namespace goakt
