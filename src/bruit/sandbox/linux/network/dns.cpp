#include "bruit/sandbox/linux/network/dns.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>

#include <algorithm>
#include <bit>
#include <cctype>

#include "bruit/sandbox/linux/network/addresses.h"
#include "bruit/sandbox/linux/network/bytes.h"

namespace bruit::sandbox {
namespace {

// Bits of the second word of a header.
constexpr unsigned dns_reply_flag = 0x8000;
constexpr unsigned dns_opcode_mask = 0x7800;
constexpr unsigned dns_authoritative_flag = 0x0400;
constexpr unsigned dns_truncated_flag = 0x0200;
constexpr unsigned dns_recursion_desired_flag = 0x0100;
constexpr unsigned dns_recursion_available_flag = 0x0080;

constexpr std::uint32_t dns_seconds_to_live = 600;  // as in Docker's replies
constexpr std::size_t dns_datagram_size_max = 4096;
// A record begins with a pointer to the name of the question.
constexpr unsigned pointer_to_question = 0xc000 | NS_HFIXEDSZ;

std::string dns_word(std::size_t value) {
  return bytes_of(htons(static_cast<std::uint16_t>(value)));
}

// It is 0 beyond the end.
unsigned dns_word_at(std::string_view bytes, std::size_t at) {
  return ntohs(value_of<std::uint16_t>(bytes.substr(std::min(at, bytes.size()))));
}

std::string folded_name(std::string name) {
  for (char& each : name) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
  return name;
}

struct DnsQuestion {
  std::string name;  // in lower case, without the last dot
  unsigned type = 0;
  bool is_of_internet = false;
  std::string_view bytes;
  // The largest datagram that the client takes, if it uses EDNS (RFC 6891).
  std::optional<std::size_t> extended_size;
};

// The only question of a query has no earlier name to point to, so it is never compressed.
std::optional<DnsQuestion> question_in(std::string_view query) {
  constexpr std::size_t count_offset = 4;
  if (dns_word_at(query, count_offset) != 1) return std::nullopt;
  DnsQuestion question;
  std::size_t at = NS_HFIXEDSZ;
  while (at < query.size() && query[at] != '\0') {
    const std::size_t size = static_cast<unsigned char>(query[at]);
    if (size > NS_MAXLABEL || at + size + 2 > NS_HFIXEDSZ + NS_MAXCDNAME) return std::nullopt;
    question.name.append(question.name.empty() ? "" : ".").append(query.substr(at + 1, size));
    at += size + 1;
  }
  const std::size_t end = at + 1 + NS_QFIXEDSZ;
  if (end > query.size()) return std::nullopt;
  question.name = folded_name(std::move(question.name));
  question.type = dns_word_at(query, at + 1);
  question.is_of_internet = dns_word_at(query, at + 3) == ns_c_in;
  question.bytes = query.substr(NS_HFIXEDSZ, end - NS_HFIXEDSZ);
  if (query.substr(end).starts_with('\0' + dns_word(ns_t_opt))) {
    question.extended_size =
        std::clamp<std::size_t>(dns_word_at(query, end + 3), NS_PACKETSZ, dns_datagram_size_max);
  }
  return question;
}

std::string reverse_name_of(SocketAddress address) {
  if (!address.is_ipv6) return ip_text(std::byteswap(address.ip)) + ".in-addr.arpa";
  constexpr std::string_view digits = "0123456789abcdef";
  std::string name = "ip6.arpa";
  for (const unsigned char byte : ipv6_of(address).s6_addr) {
    name.insert(0, {digits[byte % 16], '.', digits[byte / 16], '.'});
  }
  return name;
}

std::string encoded_name(std::string_view name) {
  std::string bytes;
  while (!name.empty()) {
    const std::string_view label = name.substr(0, name.find('.'));
    bytes.append(1, static_cast<char>(label.size())).append(label);
    name.remove_prefix(std::min(name.size(), label.size() + 1));
  }
  return bytes + '\0';
}

// The records that answer the question; nothing if the name does not exist. A name that has only
// records of other types exists: some resolvers discard an IPv4 address if the name server denies
// the name in its reply about IPv6.
std::optional<std::vector<std::string>> records_for(const std::vector<HostsEntry>& entries,
                                                    const DnsQuestion& question) {
  std::vector<std::string> records;
  bool exists = question.name.empty();
  const auto offer = [&](unsigned type, const std::string& data) {
    exists = true;
    if (question.type != type && question.type != ns_t_any) return;
    records.push_back(dns_word(pointer_to_question) + dns_word(type) + dns_word(ns_c_in) +
                      bytes_of(htonl(dns_seconds_to_live)) + dns_word(data.size()) + data);
  };
  for (const auto& [address, names] : entries) {
    if (std::ranges::contains(names, question.name, folded_name)) {
      offer(address.is_ipv6 ? ns_t_aaaa : ns_t_a, ip_bytes(address, address.is_ipv6));
    }
    if (question.name == reverse_name_of(address)) offer(ns_t_ptr, encoded_name(names.front()));
  }
  return exists ? std::optional(records) : std::nullopt;
}

// `flags` include the code of the reply.
std::string dns_message(std::string_view query, unsigned flags, const DnsQuestion& question = {},
                        const std::vector<std::string>& records = {}) {
  flags |= dns_reply_flag | dns_recursion_available_flag |
           (dns_word_at(query, 2) & (dns_opcode_mask | dns_recursion_desired_flag));
  std::string bytes = dns_word(dns_word_at(query, 0)) + dns_word(flags) +
                      dns_word(question.bytes.empty() ? 0 : 1) + dns_word(records.size()) +
                      dns_word(0) + dns_word(question.extended_size ? 1 : 0);
  bytes += question.bytes;
  for (const std::string& record : records) bytes += record;
  if (!question.extended_size) return bytes;
  return bytes + '\0' + dns_word(ns_t_opt) + dns_word(dns_datagram_size_max) +
         bytes_of(std::uint32_t{0}) + dns_word(0);
}

}  // namespace

std::vector<HostsEntry> hosts_entries(const NetworkOptions& network) {
  std::vector<HostsEntry> entries{
      {{.ip = loopback_ip}, {"localhost"}},
      {{.ip = ipv6_loopback_ip, .is_ipv6 = true}, {"localhost", "ip6-localhost", "ip6-loopback"}}};
  for (std::uint32_t host = 0; host < network.names.size(); ++host) {
    std::vector<std::string> names{network.names[host]};
    if (host < network.aliases.size()) {
      names.append_range(network.aliases[host]);
    }
    entries.push_back({{.ip = network.subnet.ip_of_host(host)}, std::move(names)});
  }
  return entries;
}

std::optional<DnsReply> answer_dns(const std::vector<HostsEntry>& entries, std::string_view query,
                                   bool is_datagram) {
  const unsigned flags = dns_word_at(query, 2);
  if (query.size() < NS_HFIXEDSZ || (flags & dns_reply_flag) != 0) return std::nullopt;
  if ((flags & dns_opcode_mask) != 0) return DnsReply{dns_message(query, ns_r_notimpl)};
  const std::optional<DnsQuestion> question = question_in(query);
  if (!question) return DnsReply{dns_message(query, ns_r_formerr)};
  if (!question->is_of_internet) return DnsReply{dns_message(query, ns_r_refused, *question)};
  const auto records = records_for(entries, *question);
  if (!records) {
    return DnsReply{
        dns_message(query, dns_authoritative_flag | ns_r_nxdomain, *question),
        question->name.ends_with(".arpa") && question->type == ns_t_ptr ? "" : question->name};
  }
  const std::size_t size_max =
      is_datagram ? question->extended_size.value_or(NS_PACKETSZ) : NS_MAXMSG;
  std::string whole = dns_message(query, dns_authoritative_flag, *question, *records);
  if (whole.size() <= size_max) return DnsReply{std::move(whole)};
  // Before version 1.2.4, musl has no TCP, and uses the records that fit.
  const std::size_t record_size = std::ranges::max(*records, {}, &std::string::size).size();
  std::vector<std::string> fitting = *records;
  const std::size_t room = size_max - dns_message(query, 0, *question).size();
  fitting.resize(std::min(fitting.size(), room / record_size));
  return DnsReply{
      dns_message(query, dns_authoritative_flag | dns_truncated_flag, *question, fitting)};
}

}  // namespace bruit::sandbox
