#include "goakt/remote/wire/remote_error.h"

#include "goakt/base/errors.h"
#include "goakt/base/handler_error.h"
#include "goakt/remote/wire/frame.h"

#include <doctest/doctest.h>

namespace remote_error_test {

using namespace goakt;
using namespace goakt::wire;

TEST_CASE("errors have the codes of GoAkt's server") {
  const auto code = [](const Error& error) { return to_remote(error).code; };
  CHECK(code(errors::address_not_found("x")) == RemoteCode::not_found);
  CHECK(code(Error(ErrorCode::cluster_disabled)) == RemoteCode::failed_precondition);
  CHECK(code(errors::actor_already_exists("x")) == RemoteCode::already_exists);
  CHECK(code(Error(ErrorCode::invalid_host)) == RemoteCode::invalid_argument);
  CHECK(code(Error(ErrorCode::write_quorum)) == RemoteCode::unavailable);
  CHECK(code(Error(ErrorCode::mailbox_full)) == RemoteCode::internal_error);
  const auto timeout = to_remote(errors::remote_send_failure(Error(ErrorCode::request_timeout)));
  CHECK(timeout.code == RemoteCode::deadline_exceeded);
  CHECK(timeout.message == "remote send failed\nrequest timed out");
  CHECK(to_remote(RemoteCode::failed_precondition, errors::actor_not_found("GoAktX")).message ==
        "(actor=GoAktX) actor not found");
}

TEST_CASE("error responses become the errors of GoAkt's client") {
  const auto read = [](RemoteCode code, std::string text) {
    return from_remote({code, std::move(text)});
  };
  const Error absent = read(RemoteCode::not_found, "(actor address=x) address not found");
  CHECK(absent.code() == ErrorCode::address_not_found);
  CHECK(absent.message() == "address not found");
  CHECK(absent.hint().find("address=x") != std::string_view::npos);
  CHECK(read(RemoteCode::deadline_exceeded, "x").code() == ErrorCode::request_timeout);
  CHECK(read(RemoteCode::unavailable, "x").code() == ErrorCode::remote_send_failure);
  CHECK(read(RemoteCode::already_exists, "x").code() == ErrorCode::actor_already_exists);
  CHECK(read(RemoteCode::already_exists, "singleton already exists").code() ==
        ErrorCode::singleton_already_exists);
  CHECK(read(RemoteCode::failed_precondition, "cluster is not enabled").code() ==
        ErrorCode::cluster_disabled);
  CHECK(read(RemoteCode::failed_precondition, "(actor=GoAktX) actor not found").message() ==
        "(actor=GoAktX) actor not found");
  CHECK(read(RemoteCode::invalid_argument, "invalid host").message() ==
        "invalid argument: invalid host");
  CHECK(read(RemoteCode::unknown, "grain failure").message() == "grain failure");
}

TEST_CASE("joined errors are reconstructed line by line") {
  const std::string text = "remote send failed\nactor is not alive";
  const Error error = from_remote({RemoteCode::internal_error, text});
  CHECK(error.is(ErrorCode::remote_send_failure));
  CHECK(error.is(ErrorCode::dead));
  CHECK(error.message() == text);
  const Error mixed = from_remote({RemoteCode::internal_error, "preStart failed\ninit refused"});
  CHECK(mixed.is(ErrorCode::init_failure));
  CHECK(mixed.message() == "preStart failed\ninit refused");
}

TEST_CASE("every code and text is sent, and invalid UTF-8 is replaced") {
  for (std::int32_t code = 0; code <= 10; ++code) {
    const RemoteError error{static_cast<RemoteCode>(code), "text"};
    Buffer out;
    REQUIRE(append_error(out, error));
    const auto frame = parse_frame(out.view(), FrameKind::response);
    REQUIRE(frame);
    CHECK(frame->type_name == kErrorType);
    CHECK(*parse_error(frame->body) == error);
  }
  Buffer out;
  REQUIRE(append_error(out, {RemoteCode::internal_error, "bad \xff"}));
  CHECK(parse_error(parse_frame(out.view(), FrameKind::response)->body)->message == "bad ?");
  CHECK(!parse_error("\x12\x7f"));
}

namespace {

Result<RemoteError> sent(const RemoteError& error) {
  Buffer out;
  REQUIRE(append_error(out, error));
  return parse_error(parse_frame(out.view(), FrameKind::response)->body);
}

}  // namespace

TEST_CASE("a whole error keeps its codes, messages, hints and type names") {
  const Error error = Error(ErrorCode::address_not_found, "two\nlines")
                          .with_hint("look elsewhere")
                          .and_also(Error::user("shop.OutOfStock", "bad \xff").with_hint("wait"));
  const auto received = sent(to_remote_whole(error));
  REQUIRE(received);
  CHECK(received->code == RemoteCode::internal_error);
  const Error restored = from_remote(*received);
  CHECK(restored.code() == ErrorCode::address_not_found);
  CHECK(restored.message() == error.message());
  CHECK(restored.hint() == "look elsewhere");
  REQUIRE(restored.cause() != nullptr);
  CHECK(restored.cause()->type_name() == "shop.OutOfStock");
  CHECK(restored.cause()->hint() == "wait");
  CHECK(restored.cause()->cause() == nullptr);
}

TEST_CASE("every error code arrives as itself") {
  for (std::size_t i = 0; i < kErrorCodes; ++i) {
    const Error error(static_cast<ErrorCode>(i));
    const Error restored = from_remote(*sent(to_remote_whole(error)));
    CHECK(restored.code() == error.code());
    CHECK(restored.message() == error.message());
    CHECK(restored.type_name() == error.type_name());
  }
}

TEST_CASE("the mark of a handler's error reaches another node, and no hint can imitate it") {
  const Error marked = mark_handler_error(Error(ErrorCode::dead)).with_hint("another hint");
  CHECK(is_handler_error(from_remote(*sent(to_remote_whole(marked.clone())))));
  const Error plain = Error(ErrorCode::dead).with_hint(std::string(kHandlerHint));
  CHECK_FALSE(is_handler_error(from_remote(*sent(to_remote_whole(plain)))));
}

TEST_CASE("a long chain of errors keeps its message, and a longer one from a peer is refused") {
  Error error(ErrorCode::dead);
  for (int i = 0; i < 100; ++i) error = Error::join(ErrorCode::init_failure, std::move(error));
  RemoteError remote = to_remote_whole(error);
  CHECK(from_remote(*sent(remote)).message() == error.message());
  remote.chain.emplace_back();
  CHECK(!sent(remote));
}

}  // namespace remote_error_test
