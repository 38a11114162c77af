#include "goakt/net/http/server/internal/response_head.h"

#include <boost/beast/http/status.hpp>

#include <array>
#include <ctime>
#include <fmt/format.h>

namespace goakt::http::server::internal {

namespace {

// The format of RFC 9110, section 5.6.7, in any locale.
std::string http_date(std::time_t time) {
  constexpr std::array kDays = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  constexpr std::array kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                  "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  std::tm date{};
  ::gmtime_r(&time, &date);
  return fmt::format("{}, {:02} {} {} {:02}:{:02}:{:02} GMT",
                     kDays[static_cast<std::size_t>(date.tm_wday)], date.tm_mday,
                     kMonths[static_cast<std::size_t>(date.tm_mon)], date.tm_year + 1900,
                     date.tm_hour, date.tm_min, date.tm_sec);
}

const std::string& current_date() {
  thread_local std::time_t formatted = -1;
  thread_local std::string text;
  if (const std::time_t now = std::time(nullptr); now != formatted) {
    formatted = now;
    text = http_date(now);
  }
  return text;
}

void append_number(std::string& out, std::size_t number) {
  const fmt::format_int text(number);
  out.append(text.data(), text.size());
}

}  // namespace

void append_head(std::string& out, const Response& response, Framing framing, bool keep_alive) {
  const auto status = static_cast<unsigned>(response.status);
  const auto reason =
      boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(status));
  out += "HTTP/1.1 ";
  append_number(out, status);
  out += ' ';
  out.append(reason.data(), reason.size());
  out += "\r\nDate: ";
  out += current_date();
  out += "\r\n";
  out += response.fields;
  if (framing == Framing::chunks) out += "Transfer-Encoding: chunked\r\n";
  if (framing == Framing::length) {
    out += "Content-Length: ";
    append_number(out, response.body.size());
    out += "\r\n";
  }
  out += keep_alive ? "Connection: keep-alive\r\n\r\n" : "Connection: close\r\n\r\n";
}

std::string chunk_header(std::size_t size) {
  return fmt::format("{:x}\r\n", size);
}

}  // namespace goakt::http::server::internal
