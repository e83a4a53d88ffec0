#include "bruit/workbench/nodes/segments/http_reader.h"

#include <algorithm>
#include <array>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <charconv>
#include <limits>
#include <utility>
#include <variant>

#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {
namespace {

namespace http = boost::beast::http;
using Error = boost::beast::error_code;
using Text = boost::beast::string_view;

constexpr unsigned switching_protocols = 101;
constexpr unsigned first_final_status = 200;

// Their numbers say nothing about the application's data.
constexpr std::array fields_of_protocol{http::field::content_length, http::field::content_type,
                                        http::field::date,           http::field::host,
                                        http::field::server,         http::field::user_agent,
                                        http::field::keep_alive,     http::field::cache_control,
                                        http::field::accept,         http::field::accept_language};

// It keeps only the beginning of a body, so a download costs no memory.
template <bool IsRequest>
class MessageParser final : public http::basic_parser<IsRequest> {
 public:
  MessageParser() {
    constexpr std::uint32_t header_size_max = 1U << 16U;
    this->header_limit(header_size_max);
    this->body_limit(std::numeric_limits<std::uint64_t>::max());
    this->eager(true);
  }

  HttpMessage message;

 private:
  std::size_t add_values(Text text) {
    constexpr std::size_t values_size_max = 16 << 10;
    message.values.append(text.data(),
                          std::min(text.size(), values_size_max - message.values.size()));
    return text.size();
  }

  void on_request_impl(http::verb, Text method, Text target, int version, Error&) override {
    is_http_1_0_ = version == 10;
    message.method.assign(method.data(), method.size());
    message.target.assign(target.data(), target.size());
    add_values(target);
    add_values(" ");
  }
  void on_response_impl(int status, Text, int, Error&) override {
    message.status = static_cast<unsigned>(status);
  }
  void on_field_impl(http::field name, Text, Text value, Error&) override {
    message.has_retry_after = message.has_retry_after || name == http::field::retry_after;
    if (name == http::field::expect && !is_http_1_0_) {
      message.expects_continue = boost::beast::iequals(value, "100-continue");
    }
    if (name == http::field::set_cookie) {
      message.cookies.emplace_back(value.data(), std::min(value.size(), value.find(';')));
    }
    if (std::ranges::contains(fields_of_protocol, name)) return;
    add_values(value);
    add_values(" ");
  }
  // Older versions of Boost lack this one, so it cannot say `override`.
  // NOLINTNEXTLINE(modernize-use-override)
  void on_trailer_field_impl(http::field, Text, Text, Error&) {}
  void on_header_impl(Error&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Error&) override {}
  std::size_t on_body_impl(Text body, Error&) override { return add_values(body); }
  void on_chunk_header_impl(std::uint64_t, Text, Error&) override {}
  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Error&) override {
    return add_values(body);
  }
  void on_finish_impl(Error&) override {}

  bool is_http_1_0_ = false;  // A server must ignore the expectations of such a request.
};

}  // namespace

struct HttpReader::State {
  // Returns false if the parser needs further bytes.
  template <bool IsRequest>
  bool feed(MessageParser<IsRequest>& parser) {
    Error error;
    const std::size_t used = parser.put(boost::asio::buffer(pending), error);
    if (IsRequest && kept.size() <= raced_bytes_max) kept.append(pending, 0, used);
    pending.erase(0, used);
    const bool needs_more = error == http::error::need_more || (!error && pending.empty());
    if (!parser.is_done() && needs_more) {
      if (!has_ended) return false;
      parser.put_eof(error = {});
    }
    is_broken = error || pending.size() > raced_bytes_max;
    return true;
  }

  template <bool IsRequest>
  std::optional<HttpMessage> next(std::optional<MessageParser<IsRequest>>& parser,
                                  bool skips_body) {
    while (!is_broken && (!pending.empty() || (has_ended && parser))) {
      if (!parser) parser.emplace().skip(skips_body);
      if (!feed(*parser)) return std::nullopt;
      if (is_broken || !parser->is_done()) continue;
      HttpMessage message = std::move(parser->message);
      message.keeps_alive = parser->keep_alive();
      parser.reset();
      if (kept.size() <= raced_bytes_max) message.bytes = std::move(kept);
      kept.clear();
      is_broken = message.status == switching_protocols || message.method == "CONNECT";
      if (IsRequest || is_broken || message.status >= first_final_status) return message;
    }
    return std::nullopt;
  }

  Direction direction{};
  std::optional<MessageParser<true>> request{};
  std::optional<MessageParser<false>> reply{};
  std::string pending{};  // that the parser has not taken
  std::string kept{};     // of the current request
  bool has_ended = false;
  bool is_broken = false;
};

bool is_writing_method(std::string_view method) {
  return method == "POST" || method == "PUT" || method == "PATCH" || method == "DELETE";
}

bool begins_http_request(std::string_view bytes) {
  const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
  return line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0");
}

unsigned status_at_start_of(std::string_view bytes) {
  constexpr std::string_view version = "HTTP/1.1 ";
  unsigned status = 0;
  if (bytes.starts_with("HTTP/1.") && bytes.size() > version.size()) {
    std::from_chars(bytes.data() + version.size(), bytes.data() + bytes.size(), status);
  }
  return status;
}

std::string_view without_continue(std::string_view bytes) {
  constexpr std::string_view end_of_header = "\r\n\r\n";
  while (status_at_start_of(bytes) == status_at_start_of(continue_reply) &&
         bytes.contains(end_of_header)) {
    bytes.remove_prefix(bytes.find(end_of_header) + end_of_header.size());
  }
  return bytes;
}

bool is_interim_reply(std::string_view bytes) {
  const std::string_view rest = without_continue(bytes);
  const unsigned status = status_at_start_of(rest);
  return rest.empty() ||
         (status != 0 && status < first_final_status && status != switching_protocols);
}

HttpReader::HttpReader(Direction direction) : state_(std::make_unique<State>()) {
  state_->direction = direction;
}
HttpReader::HttpReader(HttpReader&&) noexcept = default;
HttpReader& HttpReader::operator=(HttpReader&&) noexcept = default;
HttpReader::~HttpReader() = default;

void HttpReader::add(std::string_view bytes) {
  state_->is_broken = state_->is_broken || state_->pending.size() > raced_bytes_max;
  if (!state_->is_broken) state_->pending += bytes;
}

void HttpReader::end() { state_->has_ended = true; }

std::optional<HttpMessage> HttpReader::next(bool answers_head) {
  return state_->direction == Direction::requests ? state_->next(state_->request, false)
                                                  : state_->next(state_->reply, answers_head);
}

const HttpMessage* HttpReader::unfinished() const {
  const auto message_of = [](const auto& parser) {
    return parser && parser->is_header_done() ? &parser->message : nullptr;
  };
  if (state_->is_broken) return nullptr;
  return state_->direction == Direction::requests ? message_of(state_->request)
                                                  : message_of(state_->reply);
}

bool HttpReader::is_idle() const {
  return !state_->is_broken && state_->pending.empty() && !state_->request && !state_->reply;
}

}  // namespace bruit::workbench
