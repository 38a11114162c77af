#include "goakt/net/http/server/internal/request_parser.h"

#include "goakt/base/text.h"

#include <boost/beast/http/basic_parser.hpp>

#include <algorithm>
#include <optional>
#include <utility>

namespace goakt::http::server::internal {

namespace beast_http = boost::beast::http;

// The bytes of buffer that an idle connection may keep, so that short requests allocate none.
constexpr std::size_t kKeptCapacity = 1024;

// Builds one Request from the callbacks of Beast's HTTP parser. Beast's message type is not used,
// because it reserves memory for the whole body as soon as a client announces the body's length.
class RequestParser::Assembler final : public beast_http::basic_parser<true> {
 public:
  explicit Assembler(const Limits& limits) : max_body(limits.body), head_left_(limits.head) {
    eager(true);
    header_limit(static_cast<std::uint32_t>(limits.head));
    body_limit(limits.body);
  }

  void refuse(int status, std::string reason) {
    problem =
        InvalidRequest{status, std::move(reason), std::string(request.header("origin")), max_body};
  }

  // Beast cannot lower its limit after the head.
  void check_body_size() {
    if (!problem && is_header_done() && content_length().value_or(request.body.size()) > max_body)
      refuse(413, "body limit exceeded");
  }

  std::size_t max_body;
  Request request;
  std::optional<InvalidRequest> problem;
  bool continue_sent = false;

 private:
  using ErrorCode = boost::beast::error_code;
  using View = boost::beast::string_view;

  void on_request_impl(beast_http::verb, View method, View target, int version,
                       ErrorCode&) override {
    request.method = method;
    request.target = target;
    request.is_http_1_0 = version == 10;
    request.fields.reserve(256);
  }

  void on_field_impl(beast_http::field, View name, View value, ErrorCode& error) override {
    count_head(name.size() + value.size() + 4, error);  // with ": " and the end of the line
    if (is_header_done()) return;                       // a trailer must not pass for a header
    std::string& fields = request.fields;
    for (const char c : name) fields += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    fields += ':';
    fields.append(value.data(), value.size());
    fields += '\n';
  }

  // Newer versions of Beast report trailers here. In older ones, this overrides nothing.
  void on_trailer_field_impl(beast_http::field field, View name, View value, ErrorCode& error) {
    on_field_impl(field, name, value, error);
  }

  // Beast applies its limit only to the part of the head that has not been parsed yet.
  void count_head(std::size_t size, ErrorCode& error) {
    if (size > head_left_) error = beast_http::error::header_limit;
    head_left_ -= std::min(size, head_left_);
  }

  void on_header_impl(ErrorCode& error) override {
    // Beast would take the body for the next request (RFC 9112, section 6.3).
    if (!chunked() && request.count("transfer-encoding") != 0)
      error = beast_http::error::bad_transfer_encoding;
    request.keep_alive = keep_alive();
    request.has_body = chunked() || content_length().value_or(0) != 0;
    use_origin_form();
  }

  // A client may send the whole URL, as to a proxy. It then replaces Host (RFC 9112,
  // section 3.2.2).
  void use_origin_form() {
    if (request.target.starts_with('/')) return;
    const auto scheme = request.target.find("://");
    if (scheme == std::string::npos) return;
    const auto path =
        std::min(request.target.find_first_of("/?", scheme + 3), request.target.size());
    const std::string host = request.target.substr(scheme + 3, path - scheme - 3);
    request.target.erase(0, path);
    if (!request.target.starts_with('/')) request.target.insert(0, "/");
    if (const std::string_view sent = request.header("host"); sent.data() != nullptr)
      request.fields.replace(static_cast<std::size_t>(sent.data() - request.fields.data()),
                             sent.size(), host);
  }

  std::size_t on_body_impl(View body, ErrorCode&) override {
    request.body.append(body.data(), body.size());
    return body.size();
  }

  std::size_t on_chunk_body_impl(std::uint64_t, View body, ErrorCode& error) override {
    return on_body_impl(body, error);
  }

  void on_response_impl(int, View, int, ErrorCode&) override {}

  void on_body_init_impl(const boost::optional<std::uint64_t>&, ErrorCode&) override {}

  void on_chunk_header_impl(std::uint64_t, View extensions, ErrorCode& error) override {
    count_head(extensions.size(), error);
  }

  void on_finish_impl(ErrorCode&) override {}

  std::size_t head_left_;
};

RequestParser::RequestParser(Limits limits)
    : limits_(limits), current_(std::make_unique<Assembler>(limits)) {}

RequestParser::~RequestParser() = default;

void RequestParser::feed(std::string_view bytes) {
  unparsed_.append(bytes);
  if (!is_complete()) parse();
}

void RequestParser::limit_body(std::size_t size) {
  current_->max_body = std::min(size, limits_.body);
  current_->check_body_size();
}

void RequestParser::parse() {
  std::string_view rest = unparsed_;
  // Clients may send empty lines between requests (RFC 9112, section 2.2).
  if (!current_->got_some())
    while (rest.starts_with("\r\n")) rest.remove_prefix(2);
  if (!rest.empty() && (current_->got_some() || rest != "\r")) {
    boost::beast::error_code error;
    rest.remove_prefix(current_->put(boost::asio::buffer(rest.data(), rest.size()), error));
    // Beast has no limit for the header of a chunk, or for trailers, until they end.
    if (error == beast_http::error::need_more && rest.size() > limits_.head)
      error = beast_http::error::header_limit;
    if (error && error != beast_http::error::need_more) {
      int status = 400;
      if (error == beast_http::error::body_limit) status = 413;
      if (error == beast_http::error::header_limit)
        status = current_->request.method.empty() ? 414 : 431;
      current_->refuse(status, error.message());
    }
    current_->check_body_size();
  }
  unparsed_.erase(0, unparsed_.size() - rest.size());
  if (unparsed_.empty() && unparsed_.capacity() > kKeptCapacity) unparsed_.shrink_to_fit();
}

std::size_t RequestParser::size() const {
  const Request& request = current_->request;
  return unparsed_.size() + request.target.size() + request.fields.size() + request.body.size();
}

bool RequestParser::has_begun() const {
  return current_->got_some() || !unparsed_.empty();
}

Request* RequestParser::head() {
  return current_->is_header_done() && !current_->problem ? &current_->request : nullptr;
}

bool RequestParser::is_complete() const {
  return current_->is_done() || current_->problem;
}

bool RequestParser::should_send_continue() {
  if (current_->continue_sent || !current_->is_header_done() || is_complete()) return false;
  current_->continue_sent = true;
  return !current_->request.is_http_1_0 && current_->request.body.empty() &&
         equal_ignoring_case(current_->request.header("expect"), "100-continue");
}

tl::expected<Request, InvalidRequest> RequestParser::take() {
  const auto finished = std::exchange(current_, std::make_unique<Assembler>(limits_));
  if (finished->problem) return tl::unexpected<InvalidRequest>(*std::move(finished->problem));
  parse();
  return std::move(finished->request);
}

}  // namespace goakt::http::server::internal
