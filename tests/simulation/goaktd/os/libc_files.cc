// The functions of the C library that concern descriptors; see libc.cc.

#include "tests/simulation/goaktd/os/files.h"
#include "tests/simulation/goaktd/os/real.h"
#include "tests/simulation/goaktd/os/sockets.h"

#include <algorithm>
#include <chrono>
#include <cstdarg>
#include <cstring>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

namespace {

namespace os = sim::os;
using goakt::TimePoint;
using os::Epoll;
using os::file_of;
using os::TcpSocket;
using os::UdpSocket;

template <class Number = int>
Number to_errno(long result) {
  if (result < 0) errno = static_cast<int>(-result);
  return static_cast<Number>(std::max(result, -1L));
}

// Calls the function with the file of a descriptor, which must be of that class.
template <class Class, class Number = int>
Number with(int descriptor, auto function) {
  auto* const file = dynamic_cast<Class*>(file_of(descriptor));
  return to_errno<Number>(file != nullptr ? function(*file) : -EBADF);
}

TimePoint deadline_in(int milliseconds) {
  return milliseconds < 0 ? TimePoint::max() : os::now() + std::chrono::milliseconds(milliseconds);
}

os::Endpoint endpoint_of(const sockaddr* address) {
  const auto* const v4 = reinterpret_cast<const sockaddr_in*>(address);
  return {ntohl(v4->sin_addr.s_addr), ntohs(v4->sin_port)};
}

int store(os::Endpoint endpoint, sockaddr* address, socklen_t* size) {
  if (address == nullptr) return 0;
  const sockaddr_in v4{AF_INET, htons(endpoint.port), {htonl(endpoint.address)}, {}};
  std::memcpy(address, &v4, std::min<std::size_t>(std::exchange(*size, sizeof v4), sizeof v4));
  return 0;
}

std::span<char> buffer_of(void* data, std::size_t size) {
  return {static_cast<char*>(data), size};
}

std::string_view bytes_of(const void* data, std::size_t size) {
  return {static_cast<const char*>(data), size};
}

}  // namespace

extern "C" {

// -- All files

ssize_t read(int descriptor, void* data, std::size_t size) {
  os::File* const file = file_of(descriptor);
  if (file == nullptr) return REAL(read)(descriptor, data, size);
  return to_errno<ssize_t>(os::read_file(*file, buffer_of(data, size)));
}

ssize_t write(int descriptor, const void* data, std::size_t size) {
  os::File* const file = file_of(descriptor);
  if (file == nullptr) return REAL(write)(descriptor, data, size);
  return to_errno<ssize_t>(file->write(bytes_of(data, size)));
}

int close(int descriptor) {
  if (file_of(descriptor) != nullptr) {
    os::close_file(descriptor);
    return 0;
  }
  if (os::is_simulated()) os::this_process().locked_files.erase(descriptor);
  return REAL(close)(descriptor);
}

int fcntl(int descriptor, int command, ...) {
  std::va_list arguments;
  va_start(arguments, command);
  const long argument = va_arg(arguments, long);
  va_end(arguments);
  os::File* const file = file_of(descriptor);
  if (file == nullptr) return REAL(fcntl)(descriptor, command, argument);
  if (command == F_DUPFD_CLOEXEC) return os::add_file(file->shared_from_this(), file->is_blocking);
  if (command == F_SETFL) file->is_blocking = (argument & O_NONBLOCK) == 0;
  return command == F_GETFL && !file->is_blocking ? O_NONBLOCK : 0;
}

int ioctl(int descriptor, unsigned long request, ...) noexcept {
  std::va_list arguments;
  va_start(arguments, request);
  int* const argument = va_arg(arguments, int*);
  va_end(arguments);
  os::File* const file = file_of(descriptor);
  if (file == nullptr) return REAL(ioctl)(descriptor, request, argument);
  if (request != FIONBIO) return to_errno(-EINVAL);
  file->is_blocking = *argument == 0;
  return 0;
}

int poll(pollfd* requests, nfds_t count, int timeout) {
  return os::poll_files({requests, count}, deadline_in(timeout));
}

// -- Files on disk

int flock(int descriptor, int operation) noexcept {
  os::this_process().locked_files.insert(descriptor);
  return REAL(flock)(descriptor, operation);
}

int fsync(int) {
  return 0;
}

// -- Events and timers

int epoll_create1(int) noexcept {
  return os::add_file(std::make_shared<Epoll>(), true);
}

int epoll_ctl(int epoll, int operation, int descriptor, epoll_event* event) noexcept {
  return with<Epoll>(epoll, [&](Epoll& set) { return set.control(operation, descriptor, event); });
}

int epoll_wait(int epoll, epoll_event* events, int count, int timeout) {
  return with<Epoll>(epoll, [&](Epoll& set) {
    return set.wait({events, static_cast<std::size_t>(count)}, deadline_in(timeout));
  });
}

int eventfd(unsigned, int flags) noexcept {
  return os::add_file(std::make_shared<os::EventCounter>(), (flags & EFD_NONBLOCK) == 0);
}

int eventfd_write(int descriptor, eventfd_t value) {
  return write(descriptor, &value, sizeof value) < 0 ? -1 : 0;
}

int timerfd_create(clockid_t, int flags) noexcept {
  return os::add_file(std::make_shared<os::Timer>(), (flags & TFD_NONBLOCK) == 0);
}

int timerfd_settime(int descriptor, int flags, const itimerspec* time, itimerspec*) noexcept {
  return with<os::Timer>(descriptor, [&](os::Timer& timer) {
    const goakt::Duration value = os::duration_of(time->it_value);
    const TimePoint base = (flags & TFD_TIMER_ABSTIME) ? TimePoint() : os::now();
    timer.set(value.count() == 0 ? TimePoint::max() : base + value);
    return 0;
  });
}

// -- Sockets

int socket(int family, int type, int) noexcept {
  if (family != AF_INET) return to_errno(-EAFNOSUPPORT);
  os::Host& host = os::this_process().host;
  const bool is_blocking = (type & SOCK_NONBLOCK) == 0;
  if ((type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) == SOCK_DGRAM)
    return os::add_file(std::make_shared<UdpSocket>(host), is_blocking);
  return os::add_file(std::make_shared<TcpSocket>(host), is_blocking);
}

int socketpair(int, int type, int, int descriptors[2]) noexcept {
  const auto [first, second] = TcpSocket::make_pair(os::this_process().host);
  descriptors[0] = os::add_file(first, (type & SOCK_NONBLOCK) == 0);
  descriptors[1] = os::add_file(second, (type & SOCK_NONBLOCK) == 0);
  return 0;
}

int bind(int descriptor, const sockaddr* address, socklen_t) noexcept {
  return with<os::Socket>(descriptor,
                          [&](os::Socket& socket) { return socket.bind(endpoint_of(address)); });
}

int listen(int descriptor, int) noexcept {
  return with<TcpSocket>(descriptor, [](TcpSocket& socket) {
    socket.listen();
    return 0;
  });
}

int accept4(int descriptor, sockaddr* address, socklen_t* size, int flags) {
  return with<TcpSocket>(descriptor, [&](TcpSocket& listener) {
    while (listener.is_blocking && listener.readiness() == 0) os::wait(&listener);
    const auto accepted = listener.accept();
    if (!accepted) return -EAGAIN;
    store(accepted->remote(), address, size);
    return os::add_file(accepted, (flags & SOCK_NONBLOCK) == 0);
  });
}

int connect(int descriptor, const sockaddr* address, socklen_t) {
  return with<TcpSocket>(descriptor,
                         [&](TcpSocket& socket) { return socket.connect(endpoint_of(address)); });
}

int shutdown(int descriptor, int how) noexcept {
  return with<TcpSocket>(descriptor, [&](TcpSocket& socket) {
    socket.shut_down(how);
    return 0;
  });
}

int getsockname(int descriptor, sockaddr* address, socklen_t* size) noexcept {
  return with<os::Socket>(descriptor,
                          [&](os::Socket& socket) { return store(socket.local(), address, size); });
}

int getpeername(int descriptor, sockaddr* address, socklen_t* size) noexcept {
  return with<TcpSocket>(descriptor,
                         [&](TcpSocket& socket) { return store(socket.remote(), address, size); });
}

int getsockopt(int descriptor, int level, int option, void* value, socklen_t*) noexcept {
  if (level != SOL_SOCKET || option != SO_ERROR) return to_errno(-ENOPROTOOPT);
  return with<TcpSocket>(descriptor, [&](TcpSocket& socket) {
    *static_cast<int*>(value) = socket.take_error();
    return 0;
  });
}

int setsockopt(int descriptor, int level, int option, const void* value, socklen_t) noexcept {
  auto* const socket = dynamic_cast<TcpSocket*>(file_of(descriptor));
  if (socket == nullptr) return 0;
  const int number = *static_cast<const int*>(value);
  const auto is = [&](int its_level, int name) { return level == its_level && option == name; };
  TcpSocket::Options options = socket->options();
  if (is(SOL_SOCKET, SO_KEEPALIVE)) options.keeps_alive = number != 0;
  if (is(SOL_SOCKET, SO_LINGER)) options.resets_on_close = number != 0;
  if (is(IPPROTO_TCP, TCP_KEEPINTVL)) options.keep_alive_interval = std::chrono::seconds(number);
  if (is(IPPROTO_TCP, TCP_KEEPCNT)) options.keep_alive_probes = number;
  if (is(IPPROTO_TCP, TCP_USER_TIMEOUT)) options.user_timeout = std::chrono::milliseconds(number);
  socket->set_options(options);
  return 0;
}

ssize_t recv(int descriptor, void* data, std::size_t size, int flags) {
  if ((flags & MSG_PEEK) == 0) return read(descriptor, data, size);
  return with<TcpSocket, ssize_t>(
      descriptor, [&](TcpSocket& socket) { return socket.peek(buffer_of(data, size)); });
}

ssize_t send(int descriptor, const void* data, std::size_t size, int) {
  return write(descriptor, data, size);
}

ssize_t sendmsg(int descriptor, const msghdr* message, int) {
  std::string bytes;
  for (const iovec& piece : std::span(message->msg_iov, message->msg_iovlen))
    bytes += bytes_of(piece.iov_base, piece.iov_len);
  return write(descriptor, bytes.data(), bytes.size());
}

ssize_t recvfrom(int descriptor, void* data, std::size_t size, int, sockaddr* address,
                 socklen_t* address_size) {
  return with<UdpSocket, ssize_t>(descriptor, [&](UdpSocket& socket) {
    os::Endpoint from;
    const long result = socket.receive_from(buffer_of(data, size), from);
    store(from, address, address_size);
    return result;
  });
}

ssize_t sendto(int descriptor, const void* data, std::size_t size, int, const sockaddr* address,
               socklen_t) {
  return with<UdpSocket, ssize_t>(descriptor, [&](UdpSocket& socket) {
    return socket.send_to(bytes_of(data, size), endpoint_of(address));
  });
}

}  // extern "C"
