#include "tests/simulation/goaktd/os/files.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace sim::os {

namespace {

constexpr int kFirstDescriptor = 1 << 20;

void release(std::shared_ptr<File>& slot) {
  const std::shared_ptr<File> file = std::exchange(slot, nullptr);
  if (file && --file->descriptors == 0) file->close();
}

long read_number(std::span<char> buffer, std::uint64_t number) {
  if (buffer.size() < sizeof number) return -EINVAL;
  std::memcpy(buffer.data(), &number, sizeof number);
  return sizeof number;
}

}  // namespace

File::Listener File::listen_for_changes(std::function<void()> function) {
  std::erase_if(listeners_, [](const auto& listener) { return listener.expired(); });
  const auto listener = std::make_shared<std::function<void()>>(std::move(function));
  listeners_.push_back(listener);
  return listener;
}

void File::changed() {
  wake(this);
  for (const auto& weak : listeners_)
    if (const Listener listener = weak.lock()) (*listener)();
}

// -- Descriptors

int add_file(std::shared_ptr<File> file, bool is_blocking) {
  file->is_blocking = is_blocking;
  ++file->descriptors;
  auto& files = this_process().files;
  auto slot = std::ranges::find(files, nullptr);
  if (slot == files.end()) slot = files.emplace(slot);
  *slot = std::move(file);
  return kFirstDescriptor + static_cast<int>(slot - files.begin());
}

File* file_of(int descriptor) {
  if (descriptor < kFirstDescriptor || !is_simulated()) return nullptr;
  const auto index = static_cast<std::size_t>(descriptor - kFirstDescriptor);
  return index < this_process().files.size() ? this_process().files[index].get() : nullptr;
}

void close_file(int descriptor) {
  release(this_process().files[static_cast<std::size_t>(descriptor - kFirstDescriptor)]);
}

void close_all(Process& process) {
  for (auto& slot : process.files) release(slot);
}

long read_file(File& file, std::span<char> buffer) {
  for (;;) {
    const long result = file.read(buffer);
    if (result != -EAGAIN || !file.is_blocking) return result;
    wait(&file);
  }
}

int poll_files(std::span<pollfd> requests, TimePoint deadline) {
  const auto count_ready = [&] {
    int ready = 0;
    for (pollfd& request : requests) {
      const File* const file = file_of(request.fd);
      const int state = file != nullptr ? file->readiness() : request.fd < 0 ? 0 : POLLIN | POLLOUT;
      request.revents = static_cast<short>(state & (request.events | POLLERR | POLLHUP));
      ready += request.revents != 0;
    }
    return ready;
  };
  std::vector<File::Listener> listeners;
  for (const pollfd& request : requests)
    if (File* const file = file_of(request.fd))
      listeners.push_back(file->listen_for_changes([&] { wake(&listeners); }));
  for (;;) {
    if (const int ready = count_ready(); ready > 0 || now() >= deadline) return ready;
    wait(&listeners, deadline);
  }
}

// -- EventCounter

long EventCounter::read(std::span<char> buffer) {
  return value_ == 0 ? -EAGAIN : read_number(buffer, std::exchange(value_, 0));
}

long EventCounter::write(std::string_view bytes) {
  std::uint64_t number = 0;
  if (bytes.size() != sizeof number) return -EINVAL;
  std::memcpy(&number, bytes.data(), sizeof number);
  value_ += number;
  changed();
  return sizeof number;
}

// -- Timer

long Timer::read(std::span<char> buffer) {
  if (due_ > now()) return -EAGAIN;
  due_ = TimePoint::max();
  return read_number(buffer, 1);
}

// Timers are postponed very often, so a check that is too early only schedules the next one.
void Timer::set(TimePoint due) {
  due_ = due;
  if (due >= next_check_) return;
  next_check_ = due;
  after(due - now(), [this, alive = shared_from_this(), due] {
    if (next_check_ != due) return;
    next_check_ = TimePoint::max();
    if (due_ <= now())
      changed();
    else
      set(due_);
  });
}

// -- Epoll

long Epoll::control(int operation, int descriptor, const epoll_event* event) {
  File* const file = file_of(descriptor);
  if (file == nullptr) return -EPERM;
  interests_.erase(descriptor);
  if (operation == EPOLL_CTL_DEL) return 0;
  interests_[descriptor] = {file->weak_from_this(), *event,
                            file->listen_for_changes([this, descriptor] { mark(descriptor); })};
  mark(descriptor);
  return 0;
}

void Epoll::mark(int descriptor) {
  if (std::ranges::find(marked_, descriptor) == marked_.end()) marked_.push_back(descriptor);
  wake(this);
}

int Epoll::collect(std::span<epoll_event> events) {
  std::size_t count = 0;
  for (std::size_t left = marked_.size(); left > 0 && count < events.size(); --left) {
    const int descriptor = marked_.front();
    marked_.pop_front();
    const auto found = interests_.find(descriptor);
    const auto file = found == interests_.end() ? nullptr : found->second.file.lock();
    if (!file || file->descriptors == 0) continue;
    epoll_event event = found->second.event;
    const bool is_level_triggered = (event.events & EPOLLET) == 0;
    // Linux gives the events of poll and epoll the same values.
    event.events =
        static_cast<std::uint32_t>(file->readiness()) & (event.events | EPOLLERR | EPOLLHUP);
    if (event.events == 0) continue;
    events[count++] = event;
    if (is_level_triggered) marked_.push_back(descriptor);
  }
  return static_cast<int>(count);
}

int Epoll::wait(std::span<epoll_event> events, TimePoint deadline) {
  for (;;) {
    if (const int count = collect(events); count > 0 || now() >= deadline) return count;
    os::wait(this, deadline);
  }
}

}  // namespace sim::os
