#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/net/compression/compression.h"
#include "goakt/net/connection.h"
#include "goakt/net/function.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt::remote {

// The interface of a byte stream to a peer, as remoting uses it. A node implements it with a
// socket, and tests with a queue of bytes.
//
// Call all methods except post() on the transport's thread. For a socket, that means within a
// callback of its event loop.
class Transport {
 public:
  Transport() = default;
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;
  virtual ~Transport() = default;

  // Starts reading and passes received bytes to the handler, which usually owns the transport. Call
  // once.
  virtual void start(std::shared_ptr<net::ConnectionHandler> handler) = 0;
  // Errors: those of net::Connection::send.
  virtual Status send(net::Bytes bytes) = 0;
  // Returns true while the peer reads more slowly than this side writes.
  virtual bool is_congested() const = 0;

  // The codec that this node is configured to use. The stream is plain until start_compression().
  virtual net::Compression compression() const { return net::Compression::none; }

  // See net::Connection::start_compression.
  virtual void start_compression(net::Compression /*codec*/) {}

  // Stops reading until resume(), which passes all bytes that were not consumed to the handler
  // again.
  virtual void pause() = 0;
  virtual void resume() = 0;
  virtual void close() = 0;

  // Closes the stream, and discards the bytes that have not reached the peer.
  virtual void reset() { close(); }

  // Runs the task on the transport's thread. Returns false if that thread has ended. Thread-safe.
  virtual bool post(net::Function<void()> task) = 0;
};

// The interface through which remoting opens connections (Transports) to other nodes. Thread-safe.
class Dialer {
 public:
  Dialer() = default;
  Dialer(const Dialer&) = delete;
  Dialer& operator=(const Dialer&) = delete;
  virtual ~Dialer() = default;

  // Calls `done` once, on the new transport's thread and never before dial() has returned. The
  // error says why the peer cannot be reached.
  virtual void dial(const std::string& host, std::uint16_t port,
                    net::Function<void(Result<std::unique_ptr<Transport>>)> done) = 0;
};

}  // namespace goakt::remote
