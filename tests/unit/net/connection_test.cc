#include "goakt/net/connection.h"

#include "tests/unit/net/support.h"

#include <atomic>
#include <future>
#include <thread>

namespace connection_test {

using namespace goakt;
using namespace goakt::net;
using namespace std::chrono_literals;

namespace {

// Consumes complete lines and sends each back.
std::size_t echo_lines(TestConnection& end, std::string_view bytes) {
  std::size_t consumed = 0;
  for (auto at = bytes.find('\n'); at != bytes.npos; at = bytes.find('\n', consumed)) {
    CHECK(end.connection().send(bytes.substr(consumed, at + 1 - consumed)));
    consumed = at + 1;
  }
  return consumed;
}

std::size_t consume_all(TestConnection&, std::string_view bytes) {
  return bytes.size();
}

ListenOptions with(const ConnectionOptions& connection) {
  ListenOptions options;
  options.connection = connection;
  return options;
}

}  // namespace

TEST_CASE("bytes are sent and received with every compression") {
  for (const auto kind :
       {Compression::none, Compression::gzip, Compression::zstd, Compression::brotli}) {
    CAPTURE(to_string(kind));
    Server server(echo, with({.compression = kind}));
    LoopThread loop;
    const auto end = must(dial(loop, server.endpoint(), {.connection = {.compression = kind}}));
    std::string sent;
    for (unsigned i = 0; i < 50; ++i) {
      const std::string piece = noise(i * i * 100 + 1, i);
      sent += piece;
      REQUIRE(end->send(piece));
    }
    CHECK(end->wait_for_bytes(sent.size()) == sent);
    CHECK(end->unsent() == 0);
    end->close();
    CHECK(end->wait_for_close().is_clean);
    CHECK(server.wait_for_connection()->wait_for_close().is_clean);
    CHECK(server.wait_for_connection()->received() == sent);
  }
}

TEST_CASE("bytes are sent in order, whether they are owned, copied or constant") {
  for (const auto kind : {Compression::none, Compression::zstd}) {
    CAPTURE(to_string(kind));
    Server server(consume_all, with({.compression = kind}));
    LoopThread loop;
    const auto end = must(dial(loop, server.endpoint(), {.connection = {.compression = kind}}));
    std::string expected;
    end->run([&](Connection& connection) {
      CHECK(connection.send(""));
      for (unsigned i = 0; i < 200; ++i) {
        const std::string text = noise(i * 120, i) + ";";  // the last ones are longer than a block
        expected += text + "!" + text;
        CHECK(connection.send(text));
        CHECK(connection.send(""));
        CHECK(connection.send(Bytes::constant("!")));
        CHECK(connection.send(Bytes::own(std::vector<char>(text.begin(), text.end()))));
      }
    });
    CHECK(server.wait_for_connection()->wait_for_bytes(expected.size()) == expected);
  }
}

TEST_CASE("unconsumed bytes are passed again together with later ones") {
  Server server(echo_lines);
  RawSocket peer(server.endpoint());
  const std::string line = noise(200'000) + "end";
  const std::string text = "no\nnewline" + std::string("\n") + "half";
  peer.write(text);
  CHECK(peer.read(11) == "no\nnewline\n");
  peer.write(" a line\nx\n");
  CHECK(peer.read(14) == "half a line\nx\n");
  for (const char letter : std::string_view("bytes\n")) peer.write({&letter, 1});
  CHECK(peer.read(6) == "bytes\n");
}

TEST_CASE("a message beyond the read limit ends the connection") {
  Server server([](TestConnection&, std::string_view) { return std::size_t{0}; },
                with({.read_limit = 100'000}));
  RawSocket peer(server.endpoint());
  peer.write(std::string(100'000, 'x'));
  const auto end = server.wait_for_connection();
  peer.write("y");
  const CloseReason closed = end->wait_for_close();
  CHECK(closed.code == ErrorCode::invalid_remote_message);
  CHECK(closed.message.find("larger than 100000 bytes") != closed.message.npos);
  CHECK(peer.read(1).empty());
}

TEST_CASE("a message of exactly the read limit is received") {
  std::atomic<std::size_t> largest = 0;
  Server server(
      [&](TestConnection&, std::string_view bytes) {
        largest = std::max(largest.load(), bytes.size());
        return bytes.size() == 100'000 ? bytes.size() : 0;
      },
      with({.read_limit = 100'000}));
  RawSocket peer(server.endpoint());
  peer.write(noise(100'000));
  CHECK(server.wait_for_connection()->wait_for_bytes(100'000).size() == 100'000);
  CHECK(largest == 100'000);
}

TEST_CASE("a paused connection reads nothing and applies back-pressure") {
  for (const auto kind : {Compression::none, Compression::zstd}) {
    CAPTURE(to_string(kind));
    std::atomic<int> calls = 0;
    Server server(
        [&](TestConnection& end, std::string_view bytes) {
          ++calls;
          end.connection().pause();
          return bytes.size();
        },
        with({.compression = kind, .receive_buffer = 64 * 1024}));
    LoopThread loop;
    const auto end = must(dial(loop, server.endpoint(),
                               {.connection = {.compression = kind,
                                               .high_watermark = 100'000,
                                               .write_limit = 8'000'000,
                                               .send_buffer = 64 * 1024}}));
    const std::string data = noise(8'000'000);
    REQUIRE(end->send(data));
    const auto far = server.wait_for_connection();
    far->wait_for_bytes(1);
    CHECK(end->is_congested());
    CHECK(!end->send(std::string(8'000'000, 'x')));
    for (int i = 0; i < 20; ++i) {
      // Lets the loop run some tasks. Nothing must be read or delivered meanwhile.
      const int before = calls;
      const auto read_before = far->bytes_read();
      for (int turn = 0; turn < 5; ++turn) far->run([](Connection&) {});
      CHECK(calls == before);
      CHECK(far->bytes_read() == read_before);
      CHECK(end->unsent() > 1'000'000);
    }
    std::size_t seen = far->received().size();
    while (seen < data.size()) {
      far->resume();
      seen = far->wait_for_bytes(seen + 1).size();
    }
    CHECK(far->received() == data);
    end->wait_for_drained();
    CHECK(!end->is_congested());
  }
}

TEST_CASE("unconsumed bytes are passed again after resume, even without new ones") {
  std::atomic<int> calls = 0;
  Server server([&](TestConnection& end, std::string_view bytes) {
    end.connection().pause();
    return ++calls == 1 ? std::size_t{3} : bytes.size();
  });
  RawSocket peer(server.endpoint());
  peer.write("abcdef");
  const auto end = server.wait_for_connection();
  CHECK(end->wait_for_bytes(3).substr(0, 3) == "abc");
  end->resume();
  CHECK(end->wait_for_bytes(6) == "abcdef");
}

TEST_CASE("a send beyond the write limit fails, and earlier bytes arrive") {
  const RawSocket listening = RawSocket::listening();
  LoopThread loop;
  const auto end = must(dial(loop, listening.endpoint(),
                             {.connection = {.write_limit = 1'000'000, .send_buffer = 16 * 1024}}));
  const RawSocket peer = listening.accept();
  std::size_t accepted = 0;
  std::optional<Error> refused;
  while (!refused) {
    end->run([&](Connection& connection) {
      if (auto sent = connection.send(std::string(10'000, 'x')); sent) {
        accepted += 10'000;
      } else {
        refused = std::move(sent).error();
      }
    });
  }
  CHECK(refused->code() == ErrorCode::remote_send_backpressure);
  CHECK(refused->message().find("unsent bytes") != std::string::npos);
  CHECK(end->unsent() <= 1'000'000);
  CHECK(peer.read(accepted).size() == accepted);
}

TEST_CASE("a connection whose peer stops reading is closed after the write timeout") {
  const RawSocket listening = RawSocket::listening();
  LoopThread loop;
  const auto end = must(dial(loop, listening.endpoint(),
                             {.connection = {.write_timeout = 50ms, .send_buffer = 16 * 1024}}));
  const RawSocket peer = listening.accept();
  REQUIRE(end->send(std::string(20'000'000, 'x')));
  const CloseReason closed = end->wait_for_close();
  CHECK(closed.code == ErrorCode::request_timeout);
  CHECK(closed.message.find("stopped reading") != closed.message.npos);
}

TEST_CASE("an idle connection is closed, even if incomplete messages arrive") {
  Server server(echo_lines, with({.idle_timeout = 300ms}));
  const auto begin = std::chrono::steady_clock::now();
  RawSocket peer(server.endpoint());
  std::thread dripping([&] {
    const auto end = server.wait_for_connection();
    while (!end->is_closed()) {
      peer.write("x");
      std::this_thread::yield();
    }
  });
  const CloseReason closed = server.wait_for_connection()->wait_for_close();
  dripping.join();
  CHECK(closed.code == ErrorCode::request_timeout);
  CHECK(std::chrono::steady_clock::now() - begin >= 300ms);
}

TEST_CASE("a connection on which a message stops arriving in the middle is closed") {
  Server server(echo_lines, with({.read_timeout = 50ms}));
  RawSocket peer(server.endpoint());
  peer.write("one\n");
  CHECK(peer.read(4) == "one\n");
  peer.write("two, incompl");
  const CloseReason closed = server.wait_for_connection()->wait_for_close();
  CHECK(closed.code == ErrorCode::request_timeout);
  CHECK(closed.message.find("rest of a message") != closed.message.npos);
}

TEST_CASE("a paused connection is not idle") {
  Server server(
      [](TestConnection& end, std::string_view bytes) {
        end.connection().pause();
        return bytes.size();
      },
      with({.idle_timeout = 100ms}));
  // The request arrives before the server accepts the connection, so that the idle timeout cannot
  // expire first on a slow machine.
  std::promise<void> is_sent;
  server.loop().post([sent = is_sent.get_future()]() mutable { sent.wait(); });
  RawSocket peer(server.endpoint());
  peer.write("request");
  is_sent.set_value();
  const auto end = server.wait_for_connection();
  end->wait_for_bytes(7);
  Timer timer(server.loop());
  std::promise<bool> was_open;
  on_loop(server.loop(),
          [&] { timer.start(300ms, [&] { was_open.set_value(end->connection().is_open()); }); });
  CHECK(was_open.get_future().get());
  end->resume();
  CHECK(end->wait_for_close().code == ErrorCode::request_timeout);
}

TEST_CASE("an end of the stream between messages is clean, within a message it is an error") {
  Server server(echo_lines);
  {
    RawSocket peer(server.endpoint());
    peer.write("one\n");
    CHECK(peer.read(4) == "one\n");
  }
  CHECK(server.wait_for_connection(0)->wait_for_close().is_clean);
  {
    RawSocket peer(server.endpoint());
    peer.write("one\ntw");
    CHECK(peer.read(4) == "one\n");
  }
  const CloseReason closed = server.wait_for_connection(1)->wait_for_close();
  CHECK(closed.code == ErrorCode::connection_lost);
  CHECK(closed.message.find("after 2 bytes") != closed.message.npos);
}

TEST_CASE("an end that arrives together with the last bytes is noticed, also after a pause") {
  for (const bool pauses : {false, true}) {
    CAPTURE(pauses);
    Server server;
    RawSocket peer(server.endpoint());
    peer.write("first ");
    CHECK(peer.read(6) == "first ");
    const auto end = server.wait_for_connection();
    // The reactor's only thread runs this, so it gets one event for the bytes and the end.
    end->run([&](Connection& connection) {
      if (pauses) connection.pause();
      peer.write("last");
      peer.end_writing();
    });
    end->resume();
    CHECK(end->wait_for_close().is_clean);
    CHECK(end->received() == "first last");
  }
}

TEST_CASE("bytes that arrive while a connection does not wait for any are read after resume") {
  Server server([](TestConnection& end, std::string_view bytes) {
    end.connection().pause();
    return bytes.size();
  });
  RawSocket peer(server.endpoint());
  peer.write("a");
  const auto end = server.wait_for_connection();
  CHECK(end->wait_for_bytes(1) == "a");
  peer.write("b");
  // When the reactor has reported a later connection, it has also reported those bytes.
  const RawSocket later(server.endpoint());
  server.wait_for_connection(1);
  end->resume();
  CHECK(end->wait_for_bytes(2) == "ab");
}

TEST_CASE("a peer that has ended its side of the stream still receives responses") {
  Server server(echo_lines);
  RawSocket peer(server.endpoint());
  std::string lines;
  for (int i = 0; i < 1000; ++i) lines += noise(1000) + "\n";
  std::thread writing([&] {
    peer.write(lines);
    peer.end_writing();
  });
  CHECK(peer.read(2 * lines.size()) == lines);
  writing.join();
  CHECK(server.wait_for_connection()->wait_for_close().is_clean);
}

TEST_CASE("a reset is an error that is reported once") {
  Server server(consume_all);
  RawSocket peer(server.endpoint());
  peer.write("x");
  const auto end = server.wait_for_connection();
  end->wait_for_bytes(1);
  peer.reset();
  const CloseReason closed = end->wait_for_close();
  CHECK(closed.code == ErrorCode::connection_lost);
  CHECK(closed.message.starts_with("connection with 127.0.0.1:"));
  CHECK(!end->send("late"));
}

TEST_CASE("close writes unsent bytes, also beyond the kernel's buffers") {
  for (const auto kind : {Compression::none, Compression::gzip}) {
    const RawSocket listening = RawSocket::listening();
    LoopThread loop;
    const auto end = must(dial(
        loop, listening.endpoint(),
        {.connection = {.compression = kind, .close_timeout = 60s, .send_buffer = 16 * 1024}}));
    const RawSocket peer = listening.accept();
    const std::string data = noise(3'000'000);
    end->run([&](Connection& connection) {
      CHECK(connection.send(data));
      connection.close();
      CHECK(!connection.is_open());
      CHECK(!connection.send("too late"));
    });
    const std::string got = peer.read(10'000'000);
    CHECK(end->wait_for_close().is_clean);
    if (kind == Compression::none) {
      CHECK(got == data);
    } else {
      CHECK(got.size() > data.size());
    }
  }
}

TEST_CASE("a close that cannot write everything in time is an error") {
  const RawSocket listening = RawSocket::listening();
  LoopThread loop;
  const auto end = must(dial(loop, listening.endpoint(),
                             {.connection = {.close_timeout = 50ms, .send_buffer = 16 * 1024}}));
  const RawSocket peer = listening.accept();
  end->run([&](Connection& connection) {
    CHECK(connection.send(std::string(20'000'000, 'x')));
    connection.close();
  });
  CHECK(end->wait_for_close().code == ErrorCode::request_timeout);
}

TEST_CASE("with linger, the last response arrives although received bytes were not read") {
  Server server(
      [](TestConnection& end, std::string_view bytes) {
        CHECK(end.connection().send("refused"));
        end.connection().close();
        return bytes.size();
      },
      with({.linger = 60s}));
  RawSocket peer(server.endpoint());
  peer.write("request");
  CHECK(peer.read(7) == "refused");
  peer.write(noise(500'000));  // without linger, the server's kernel would send a reset
  CHECK(peer.read(1).empty());
  CHECK(!server.wait_for_connection()->is_closed());
  peer.close();
  CHECK(server.wait_for_connection()->wait_for_close().is_clean);
}

TEST_CASE("abort discards unsent bytes and calls on_close") {
  const RawSocket listening = RawSocket::listening();
  LoopThread loop;
  const auto end = must(dial(loop, listening.endpoint()));
  const RawSocket peer = listening.accept();
  end->run([&](Connection& connection) {
    CHECK(connection.send(std::string(20'000'000, 'x')));
    connection.abort();
  });
  CHECK(end->wait_for_close().is_clean);
  CHECK(peer.read(20'000'000).size() < 20'000'000);
}

TEST_CASE("a handler may close, abort or destroy its connection in on_data") {
  for (const int how : {0, 1, 2}) {
    Server server([how](TestConnection& end, std::string_view bytes) {
      CHECK(end.connection().send("bye"));
      if (how == 0) end.connection().close();
      if (how == 1) end.connection().abort();
      if (how == 2) end.connection() = Connection();
      return bytes.size();
    });
    RawSocket peer(server.endpoint());
    peer.write("hello");
    CHECK(peer.read(10) == (how == 0 ? "bye" : ""));
    if (how != 2) CHECK(server.wait_for_connection()->wait_for_close().is_clean);
  }
}

TEST_CASE("a connection may be destroyed on any thread") {
  const RawSocket listening = RawSocket::listening();
  LoopThread loop;
  std::promise<Connection> promise;
  connect(loop, listening.endpoint(), {}, [&](Result<Connection> connection) {
    promise.set_value(must(std::move(connection)));
  }).detach();
  std::optional<Connection> connection(promise.get_future().get());
  const RawSocket peer = listening.accept();
  connection.reset();
  CHECK(peer.read(1).empty());
}

TEST_CASE("a handler is released after on_close") {
  std::weak_ptr<TestConnection> watched;
  LoopThread loop;
  {
    Server server;
    const auto end = must(dial(loop, server.endpoint()));
    watched = end;
    end->close();
    end->wait_for_close();
  }
  loop.stop();
  CHECK(watched.expired());
}

TEST_CASE("different compressions on both ends are an error, with brotli a timeout") {
  const std::string frame = std::string("\0\0\0\x40\0\0\0\x10", 8) + "internalpb.Ping" + "body";
  for (const auto kind : {Compression::gzip, Compression::zstd}) {
    Server server(consume_all, with({.compression = kind}));
    RawSocket peer(server.endpoint());
    peer.write(frame);
    const CloseReason closed = server.wait_for_connection()->wait_for_close();
    CHECK(closed.code == ErrorCode::invalid_remote_message);
    CHECK(closed.message.find(std::string(to_string(kind)) + " stream") != closed.message.npos);
  }
  Server server(consume_all, with({.compression = Compression::brotli, .idle_timeout = 50ms}));
  RawSocket peer(server.endpoint());
  peer.write(frame.substr(0, 4));
  CHECK(!server.wait_for_connection()->wait_for_close().is_clean);
}

TEST_CASE("a decompression bomb is limited by the read limit") {
  std::atomic<std::size_t> largest = 0;
  Server server(
      [&](TestConnection&, std::string_view bytes) {
        largest = std::max(largest.load(), bytes.size());
        return std::size_t{0};
      },
      with({.compression = Compression::zstd, .read_limit = 1'000'000}));
  LoopThread loop;
  const auto end =
      must(dial(loop, server.endpoint(), {.connection = {.compression = Compression::zstd}}));
  CHECK(end->send(std::string(50'000'000, 'a')));
  CHECK(server.wait_for_connection()->wait_for_close().code == ErrorCode::invalid_remote_message);
  CHECK(largest == 1'000'000);
}

TEST_CASE("stopping a loop calls on_close of all its connections") {
  Server server(echo, {}, Server::Loops::separate);
  LoopThread loop;
  std::vector<std::shared_ptr<TestConnection>> ends;
  for (int i = 0; i < 20; ++i) {
    // Both sides echo, so the traffic never ends.
    ends.push_back(must(dial(loop, server.endpoint(), {}, echo)));
    CHECK(ends.back()->send(noise(100'000)));
  }
  for (const auto& end : ends) end->wait_for_bytes(200'000);
  loop.stop();
  for (const auto& end : ends) CHECK(end->wait_for_close().code == ErrorCode::system_shutting_down);
  CHECK(!ends[0]->connection().post([] {}));
  for (std::size_t i = 0; i < ends.size(); ++i) server.wait_for_connection(i)->wait_for_close();
}

TEST_CASE("connect reports errors and timeouts, and can be cancelled") {
  LoopThread loop;
  Endpoint unused;
  {
    const RawSocket gone = RawSocket::listening();
    unused = gone.endpoint();
  }
  const auto refused = dial(loop, unused);
  REQUIRE(!refused);
  CHECK(refused.error().code() == ErrorCode::unreachable);
  CHECK(refused.error().message() == "connect to " + unused.to_string() + ": Connection refused");

  // The timeout includes the TLS handshake.
  const RawSocket silent = RawSocket::listening();
  const auto late = dial(loop, silent.endpoint(),
                         {.timeout = 50ms, .tls = must(TlsContext::client({.verify = false}))});
  REQUIRE(!late);
  CHECK(late.error().code() == ErrorCode::request_timeout);

  auto held = std::make_shared<int>();
  std::atomic<bool> is_called = false;
  auto connecting =
      connect(loop, silent.endpoint(), {.tls = must(TlsContext::client({.verify = false}))},
              [&is_called, held](const Result<Connection>&) { is_called = true; });
  const RawSocket first = silent.accept();
  const RawSocket accepted = silent.accept();
  CHECK(accepted.read(1) == "\x16");  // a TLS client hello
  connecting.cancel();
  accepted.read(100'000);  // until the connection is closed
  loop.stop();
  CHECK(!is_called);
  CHECK(held.use_count() == 1);
}

TEST_CASE("a TLS handshake may outlast the timeout of connect by its grace period") {
  LoopThread loop;
  const RawSocket silent = RawSocket::listening();
  const auto tls = must(TlsContext::client({.verify = false}));
  std::atomic<bool> has_ended = false;
  auto patient =
      connect(loop, silent.endpoint(), {.timeout = 50ms, .handshake_grace = 1h, .tls = tls},
              [&has_ended](const Result<Connection>&) { has_ended = true; });
  CHECK(!dial(loop, silent.endpoint(), {.timeout = 100ms, .tls = tls}));
  CHECK(!has_ended);
  loop.stop();
}

TEST_CASE("stopping a loop fails pending connects") {
  const RawSocket silent = RawSocket::listening();
  auto loop = std::make_unique<LoopThread>();
  std::promise<ErrorCode> promise;
  connect(*loop, silent.endpoint(), {.tls = must(TlsContext::client({.verify = false}))},
          [&](const Result<Connection>& connection) {
            promise.set_value(connection ? ErrorCode::internal : connection.error().code());
          })
      .detach();
  const RawSocket accepted = silent.accept();
  loop->stop();
  CHECK(promise.get_future().get() == ErrorCode::system_shutting_down);
}

}  // namespace connection_test
