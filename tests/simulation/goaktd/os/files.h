#pragma once

#include "tests/simulation/goaktd/os/scheduler.h"

#include <cerrno>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <poll.h>
#include <span>
#include <string_view>
#include <sys/epoll.h>
#include <vector>

// What a descriptor of a simulated process refers to. Files on disk remain real.
//
// As in the kernel, a function that fails returns its error number with a minus sign.
namespace sim::os {

class File : public std::enable_shared_from_this<File> {
 public:
  // Is called after each change of readiness() for as long as somebody owns it.
  using Listener = std::shared_ptr<std::function<void()>>;

  virtual ~File() = default;

  // Returns the events of poll().
  virtual short readiness() const = 0;

  // These never wait.
  virtual long read(std::span<char>) { return -EINVAL; }

  virtual long write(std::string_view) { return -EINVAL; }

  // The last descriptor has been closed.
  virtual void close() {}

  Listener listen_for_changes(std::function<void()> function);

  bool is_blocking = true;
  int descriptors = 0;

 protected:
  void changed();

 private:
  std::vector<Listener::weak_type> listeners_;
};

// These concern the process of the calling thread. Its descriptors are above all real ones.
int add_file(std::shared_ptr<File> file, bool is_blocking);
// Returns null for a real descriptor.
File* file_of(int descriptor);
void close_file(int descriptor);
void close_all(Process& process);

// Waits if the file is blocking.
long read_file(File& file, std::span<char> buffer);
// A real descriptor is always ready.
int poll_files(std::span<pollfd> requests, TimePoint deadline);

// eventfd(2).
class EventCounter final : public File {
 public:
  short readiness() const override { return value_ > 0 ? POLLIN | POLLOUT : POLLOUT; }

  long read(std::span<char> buffer) override;
  long write(std::string_view bytes) override;

 private:
  std::uint64_t value_ = 0;
};

// timerfd_create(2), without intervals.
class Timer final : public File {
 public:
  short readiness() const override { return due_ <= now() ? POLLIN : 0; }

  long read(std::span<char> buffer) override;
  // TimePoint::max() disarms it.
  void set(TimePoint due);

 private:
  TimePoint due_ = TimePoint::max();
  TimePoint next_check_ = TimePoint::max();
};

// epoll(7).
class Epoll final : public File {
 public:
  short readiness() const override { return 0; }

  long control(int operation, int descriptor, const epoll_event* event);
  int wait(std::span<epoll_event> events, TimePoint deadline);

 private:
  struct Interest {
    std::weak_ptr<File> file;
    epoll_event event;
    Listener listener;
  };

  void mark(int descriptor);
  int collect(std::span<epoll_event> events);

  std::map<int, Interest> interests_;
  std::deque<int> marked_;  // the descriptors that may be ready
};

}  // namespace sim::os
