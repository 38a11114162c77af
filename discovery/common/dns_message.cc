#include "discovery/common/dns_message.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/net/endpoint.h"

#include <algorithm>
#include <arpa/nameser.h>
#include <array>
#include <utility>

// Names are converted and messages parsed by the resolver of the C library. Neither it nor c-ares
// 1.18 can write a response.
namespace goakt::discovery {

namespace {

constexpr std::uint16_t kUniqueClass = 0x8000;
constexpr std::uint16_t kResponseFlags = 0x8400;

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

void append_16(std::string& out, std::size_t value) {
  append_big_endian(out, static_cast<std::uint16_t>(value));
}

// Appends nothing if the name is invalid.
bool append_name(std::string& out, const std::string& name) {
  std::array<unsigned char, NS_MAXCDNAME> bytes;
  const int size = ns_name_compress(name.c_str(), bytes.data(), bytes.size(), nullptr, nullptr);
  if (size <= 0) return false;
  out.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(size));
  return true;
}

std::optional<std::string> encode_data(const DnsRecord& record) {
  std::string data;
  switch (record.type) {
    case DnsType::a:
    case DnsType::aaaa: {
      const auto ip = net::Endpoint::parse(record.ip, 0);
      if (!ip || ip->is_v6() != (record.type == DnsType::aaaa)) return std::nullopt;
      return std::string(reinterpret_cast<const char*>(ip->bytes().data()),
                         ip->is_v6() ? NS_IN6ADDRSZ : NS_INADDRSZ);
    }
    case DnsType::txt:
      for (const std::string& text : record.texts) {
        const std::size_t size = std::min<std::size_t>(text.size(), 255);
        data.push_back(static_cast<char>(size));
        data.append(text, 0, size);
      }
      return data;
    case DnsType::srv:
      append_16(data, 0);  // Priority and weight.
      append_16(data, 0);
      append_16(data, record.port);
      [[fallthrough]];
    case DnsType::ptr:
      if (!append_name(data, record.target)) return std::nullopt;
      return data;
  }
  return std::nullopt;
}

bool append_record(std::string& out, const DnsRecord& record) {
  const auto data = encode_data(record);
  if (!data || data->size() > 0xffff || !append_name(out, record.name)) return false;
  append_16(out, static_cast<std::uint16_t>(record.type));
  append_16(out, ns_c_in | (record.is_unique ? kUniqueClass : 0));
  append_16(out, record.ttl_seconds >> 16);
  append_16(out, record.ttl_seconds);
  append_16(out, data->size());
  out += *data;
  return true;
}

bool decode_name(const ns_msg& message, const unsigned char* bytes, std::string& out) {
  std::array<char, NS_MAXDNAME> name;
  if (ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), bytes, name.data(),
                         name.size()) < 0)
    return false;
  out = name.data();
  return true;
}

std::vector<std::string> decode_texts(std::string_view data) {
  std::vector<std::string> texts;
  while (!data.empty()) {
    const std::size_t size = static_cast<unsigned char>(data[0]);
    texts.emplace_back(data.substr(1, size));
    data.remove_prefix(std::min(size + 1, data.size()));
  }
  return texts;
}

bool decode_data(const ns_msg& message, const ns_rr& raw, DnsRecord& record) {
  const unsigned char* data = ns_rr_rdata(raw);
  const std::size_t size = ns_rr_rdlen(raw);
  std::array<std::uint8_t, NS_IN6ADDRSZ> ip{};
  switch (record.type) {
    case DnsType::a:
      if (size != NS_INADDRSZ) return false;
      record.ip = net::Endpoint::v4({data[0], data[1], data[2], data[3]}, 0).ip();
      return true;
    case DnsType::aaaa:
      if (size != ip.size()) return false;
      std::copy_n(data, size, ip.begin());
      record.ip = net::Endpoint::v6(ip, 0).ip();
      return true;
    case DnsType::txt:
      record.texts = decode_texts({reinterpret_cast<const char*>(data), size});
      return true;
    case DnsType::srv:
      if (size < 7) return false;
      record.port = load_big_endian<std::uint16_t>(reinterpret_cast<const char*>(data) + 4);
      return decode_name(message, data + 6, record.target);
    case DnsType::ptr:
      return size > 0 && decode_name(message, data, record.target);
  }
  return true;
}

}  // namespace

std::string DnsMessage::encode() const {
  std::string body;
  std::size_t question_count = 0;
  for (const DnsQuestion& question : questions) {
    if (!append_name(body, question.name)) continue;
    append_16(body, static_cast<std::uint16_t>(question.type));
    append_16(body, ns_c_in);
    ++question_count;
  }
  std::size_t record_count = 0;
  for (const DnsRecord& record : records) record_count += append_record(body, record) ? 1 : 0;
  std::string message;
  append_16(message, 0);  // The ID, which multicast DNS ignores.
  append_16(message, is_response ? kResponseFlags : 0);
  append_16(message, question_count);
  append_16(message, is_probe ? 0 : record_count);
  append_16(message, is_probe ? record_count : 0);
  append_16(message, 0);
  return message + body;
}

std::optional<DnsMessage> DnsMessage::decode(std::string_view bytes) {
  ns_msg raw;
  if (bytes.size() > 0xffff ||
      ns_initparse(bytes_of(bytes), static_cast<int>(bytes.size()), &raw) != 0)
    return std::nullopt;
  DnsMessage message;
  message.is_response = ns_msg_getflag(raw, ns_f_qr) != 0;
  message.is_probe = !message.is_response && ns_msg_count(raw, ns_s_ns) > 0;
  ns_rr record;
  for (const ns_sect section : {ns_s_qd, ns_s_an, ns_s_ns, ns_s_ar}) {
    const int count = ns_msg_count(raw, section);
    for (int i = 0; i < count; ++i) {
      if (ns_parserr(&raw, section, i, &record) != 0) return std::nullopt;
      const auto type = static_cast<DnsType>(ns_rr_type(record));
      if (section == ns_s_qd) {
        message.questions.push_back({.name = record.name, .type = type});
        continue;
      }
      DnsRecord decoded{.name = record.name, .type = type, .ttl_seconds = ns_rr_ttl(record)};
      decoded.is_unique = (ns_rr_class(record) & kUniqueClass) != 0;
      if (!decode_data(raw, record, decoded)) return std::nullopt;
      message.records.push_back(std::move(decoded));
    }
  }
  return message;
}

std::string dns_name(std::string_view label, const std::string& parent) {
  label = label.substr(0, NS_MAXLABEL);
  std::string bytes(1, static_cast<char>(label.size()));
  bytes += label;
  if (label.empty() || !append_name(bytes, parent)) return {};
  std::array<char, NS_MAXDNAME> name;
  if (ns_name_ntop(bytes_of(bytes), name.data(), name.size()) < 0) return {};
  return name.data();
}

}  // namespace goakt::discovery
