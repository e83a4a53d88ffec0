// The fixed limits of the client protocol. docs/agent/redis.md lists them for users.
#pragma once

#include <cstddef>

namespace bruit::agent {

inline constexpr std::size_t kibibyte = 1024;
inline constexpr std::size_t mebibyte = 1024 * kibibyte;

struct RequestLimits {
  std::size_t bytes_max = 2 * mebibyte;
  std::size_t arguments_max = 4096;
  // A request that exceeds `bytes_max` by an argument of up to this size is refused, and the
  // connection stays usable. A larger argument is a protocol error.
  std::size_t discarded_bytes_max = 64 * mebibyte;
  // The same for a request that exceeds `arguments_max`.
  std::size_t discarded_arguments_max = 1'000'000;
  bool admits_subscriptions = true;  // Their commands have `subscription_limits` instead.
};
inline constexpr RequestLimits unauthenticated_limits{.bytes_max = 16 * kibibyte,
                                                      .arguments_max = 10,
                                                      .discarded_bytes_max = 0,
                                                      .discarded_arguments_max = 0,
                                                      .admits_subscriptions = false};
inline constexpr std::size_t inline_bytes_max = 64 * kibibyte;

// Also the limit of a pattern.
inline constexpr std::size_t topic_bytes_max = 255;
inline constexpr std::size_t subscriptions_max = 65536;  // Per client.
inline constexpr std::size_t patterns_max = 1024;        // Per client.
// A library that reconnects names all its channels in one command. RESP adds 8 bytes to each.
inline constexpr RequestLimits subscription_limits{
    .bytes_max = (subscriptions_max + 1) * (topic_bytes_max + 8),
    .arguments_max = subscriptions_max + 1};

inline constexpr std::size_t database_count = 16;
inline constexpr std::size_t key_bytes_max = kibibyte;
inline constexpr std::size_t value_bytes_max = mebibyte;
inline constexpr std::size_t key_pattern_bytes_max = 4 * kibibyte;
// The replies that one command, or one transaction, builds from keys.
inline constexpr std::size_t key_reply_bytes_max = 128 * mebibyte;
// What a client may queue between MULTI and EXEC. Each argument counts for 16 bytes more.
inline constexpr std::size_t queued_bytes_max = 16 * mebibyte;

// The agent reads no further request from a client that has reached one of these three limits.
inline constexpr std::size_t pending_publishes_max = 8192;
inline constexpr std::size_t pending_bytes_max = 4 * mebibyte;
inline constexpr std::size_t unread_bytes_max = 8 * mebibyte;

// The input buffers of all clients, beyond the first kibibyte of each. At this limit the agent
// reads no more of a large request, unless it is the oldest of its kind.
inline constexpr std::size_t total_input_bytes_max = 128 * mebibyte;
// A request up to this size is not large.
inline constexpr std::size_t small_request_bytes_max = 16 * kibibyte;

// A subscriber with this much unread output continues from the log when it has read that output.
inline constexpr std::size_t subscriber_bytes_max = 256 * kibibyte;

// The sum of what all clients have unread or queued above `subscriber_bytes_max` each. Beyond it
// the agent closes the largest connections.
inline constexpr std::size_t total_unread_bytes_max = 256 * mebibyte;

}  // namespace bruit::agent
