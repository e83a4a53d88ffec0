// Node: what a program that takes part in a Maelstrom test is written against.
//
// A Node exists only after `init`: it always knows its id and its peers. Before, there is no Node
// (see node_process.h), so a program cannot send, call or ask for its id too early; what it does
// before `init` is nothing but wait to be constructed. A program is a class whose constructor takes
// a Node& and registers its handlers, or a function that does the same:
//
//     int main() {
//       return bruit::maelstrom::run([](bruit::maelstrom::Node& node) {
//         node.on("echo", [](const bruit::maelstrom::Message& request) {
//           auto body = request.body;
//           body["type"] = "echo_ok";
//           return body;
//         });
//       });
//     }
//
// A Node reads no clock and does no I/O: it is fed lines and time by whatever runs it, stdin and
// stdout (run.h) or a simulation, and its lines are collected from it. Handlers, callbacks and
// timers run one at a time, in one thread, in the order in which their causes arrive; messages from
// one sender are handled in the order in which they were sent to this node.
//
// Do not send to peers from the constructor: in Maelstrom a peer may not exist yet, and a message
// to a node that does not exist silences the sender for the rest of the test. Wait for the first
// message.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <exception>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/maelstrom/call.h"
#include "bruit/maelstrom/errors.h"
#include "bruit/maelstrom/fields.h"
#include "bruit/maelstrom/log.h"
#include "bruit/maelstrom/message.h"
#include "bruit/maelstrom/node_options.h"
#include "bruit/maelstrom/random.h"
#include "bruit/maelstrom/storage.h"
#include "bruit/maelstrom/task.h"
#include "bruit/maelstrom/task_set.h"
#include "bruit/maelstrom/timer_queue.h"

namespace bruit::maelstrom {

class Node {
 public:
  using Callback = Action<CallResult>;

  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  ~Node();

  // --- Who I am ---

  const std::string& id() const { return id_; }
  // All nodes, this one included, in the order in which `init` listed them.
  const std::vector<std::string>& node_ids() const { return node_ids_; }
  // When the input that is being handled arrived. Only differences have a meaning.
  Time now() const { return now_; }

  // --- Requests to this node ---

  // Calls `handler` with each message of this type that is not a reply (an in_reply_to of null is
  // none). Throws std::logic_error if the type has a handler already. A handler that throws
  // RpcError replies with that error; any other exception is logged and becomes the error `crash`.
  // A type without handler becomes `not-supported`.
  //
  // The handler takes a const Message&. What it returns is the reply: a json::object, a typed
  // message (fields.h), or nothing, which leaves replying to the handler. It may be a coroutine
  // that returns a Task of these; the node keeps the message, and the handler itself, until it has
  // ended. While it waits, other messages are handled.
  //
  // A handler for "init" is called once, before init_ok is sent. A reply of its own is dropped, and
  // what it throws is the answer instead of init_ok. For a coroutine init_ok does not wait, and
  // what that throws is logged.
  template <typename Function>
  requires std::invocable<Function&, const Message&>
  void on(std::string type, Function handler);

  // The same for a typed message. The handler takes a const T&, or that and the const Message& it
  // came in.
  template <TypedMessage T, typename Function>
  void on(Function handler);

  // Answers `request`. in_reply_to is set here, and a msg_id left over from the request is dropped.
  // A request without msg_id, or with null, wants no answer and gets none; any other msg_id is sent
  // back as it came. Throws std::invalid_argument if `body` has no type, and
  // RpcError(temporarily_unavailable) if the output is full.
  void reply(const Message& request, const json::object& body);
  template <TypedMessage T>
  void reply(const Message& request, const T& message) {
    reply(request, to_body(message));
  }
  void reply_error(const Message& request, ErrorCode code, std::string_view text);
  // As reply(), for a body that is JSON text already: its members, `type` included, without braces
  // and without in_reply_to, in pieces that are copied one after the other. Checks neither the text
  // nor whether the output is full, so that what has happened can be said.
  void reply_text(const Message& request, std::initializer_list<std::string_view> members);

  // --- Messages from this node ---

  // Sends and forgets: nobody is to answer, so a msg_id left over from a request is dropped. Throws
  // as reply() does.
  void send(std::string_view dest, const json::object& body);
  template <TypedMessage T>
  void send(std::string_view dest, const T& message) {
    send(dest, to_body(message));
  }
  void send_text(std::string_view dest, std::string_view members);

  // Sends a request; msg_id is set here. `callback` is called exactly once, from a later input:
  // with the reply, with the error in it, or with the error `timeout`. A reply after that is
  // dropped. Throws as send() does, and RpcError(temporarily_unavailable) at pending_calls_limit;
  // then the callback is not called.
  void rpc(std::string_view dest, const json::object& body, Duration timeout, Callback callback);
  template <TypedMessage T>
  void rpc(std::string_view dest, const T& message, Duration timeout, Callback callback) {
    rpc(dest, to_body(message), timeout, std::move(callback));
  }

  // The same for coroutines: sends now, and gives something to await, which also throws what rpc()
  // would.
  Call call(std::string_view dest, const json::object& body, Duration timeout);
  template <TypedMessage T>
  Call call(std::string_view dest, const T& message, Duration timeout) {
    return call(dest, to_body(message), timeout);
  }
  // Sends a typed request and gives the typed reply. An error reply and a timeout throw RpcError,
  // and so does a reply that is not a Reply.
  template <TypedMessage Reply, TypedMessage Request>
  Task<Reply> ask(std::string dest, Request request, Duration timeout) {
    const Message reply = co_await call(dest, request, timeout);
    co_return read_reply<Reply>(reply);
  }

  // Calls again and again until there is an answer, with waits as `retry` says; throws the answer
  // if it is an error other than timeout or temporarily-unavailable. The other side may see the
  // request any number of times, so it must be one that can be repeated.
  Task<Message> call_until_answered(std::string dest, json::object body, RetryPolicy retry = {});
  template <TypedMessage T>
  Task<Message> call_until_answered(std::string dest, const T& message, RetryPolicy retry = {}) {
    return call_until_answered(std::move(dest), to_body(message), retry);
  }
  // The same, typed both ways.
  template <TypedMessage Reply, TypedMessage Request>
  Task<Reply> ask_until_answered(std::string dest, const Request& request, RetryPolicy retry = {}) {
    return typed<Reply>(call_until_answered(std::move(dest), request, retry));
  }

  // --- Time ---

  // Calls `function` once after `delay`, or every `period` (above zero) from now. An exception from
  // it is logged. Duration::max() is for ever, here and in every timeout.
  TimerId after(Duration delay, Action<> function);
  TimerId every(Duration period, Action<> function);
  // False if there is nothing left to cancel.
  bool cancel(TimerId timer) { return timers_.cancel(timer); }

  // --- Threads, and the end ---

  // Calls `function` soon after another thread has called the Waker (run.h) of this node, and once
  // after `init`, which a thread may have preceded. It may replace itself.
  void on_wake(Action<> function);
  // Calls `function` when no more input will come: a last chance to answer. It may take a moment.
  void on_end(Action<> function) { on_end_ = std::move(function); }

  // --- Coroutines ---

  // co_await node.sleep(100ms).
  Sleep sleep(Duration duration) { return Sleep(*this, duration); }
  // Runs a task beside everything else. What it throws is logged. Returns at its first wait.
  TaskId spawn(Task<> task);
  // The same for a function that returns one, without parameters. It is kept until the task has
  // ended. So give a lambda itself, and not what it returns: its captures would be gone by then.
  template <std::invocable Function>
  requires IsTask<std::invoke_result_t<Function&>>::value TaskId spawn(Function function) {
    return spawn(run(std::move(function)));
  }
  // Destroys the task where it waits. False if it has ended.
  bool cancel(TaskId task) { return tasks_.cancel(task); }
  std::size_t tasks() const { return tasks_.size(); }

  // --- Chance ---

  // A random number below `bound` (above 0). In a simulation it follows from the seed.
  std::uint64_t random(std::uint64_t bound) { return random_.below(bound); }

  // --- What outlives the process ---

  // Throws std::logic_error if the node has none: run() needs a folder for it (RunOptions). In a
  // simulation each node has one.
  Storage& storage() const;

  // --- Watching ---

  void log(LogLevel level, std::string_view text) const { options_.log(level, text); }
  const NodeOptions& options() const { return options_; }
  std::size_t pending_calls() const { return calls_.size(); }
  // Whether send(), reply() and rpc() refuse at the moment because the output is full.
  bool output_full() const { return output_.size() >= options_.output_limit; }

 private:
  // What runs the node; the only one to construct it, feed it and collect its output.
  friend class NodeProcess;
  friend class detail::PendingReply;
  friend class Sleep;

  using Handler = std::function<void(const Message&)>;

  struct PendingCall {
    Callback callback;
    TimerId timeout;
  };
  struct TypeHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view type) const {
      return std::hash<std::string_view>{}(type);
    }
  };

  // Lines are appended to `output`, which outlives the node.
  Node(std::string id, std::vector<std::string> node_ids, Time now, NodeOptions options,
       std::string& output);
  // `now` should not go back; if it does, the last time counts.
  void receive(Message message, Time now);
  // An answer came that cannot be read, for this reason: its call ends with an indefinite error.
  void fail_call(const Message& reply, std::string_view reason, Time now);
  void tick(Time now);
  void wake(Time now);
  void end(Time now);
  // Replies to `init` after calling its handler, if there is one; throws what the handler throws.
  void finish_init(const Message& request);

  void advance(Time now) {
    if (now > now_) now_ = now;
  }
  Time in(Duration delay) const { return delay < Time::max() - now_ ? now_ + delay : Time::max(); }
  void handle_reply(Message message);
  // The end of an answer to `request`.
  void end_reply(const Message& request);
  void finish_call(std::int64_t msg_id, CallResult result);
  // Sends a request and enters it into the table; its msg_id.
  std::int64_t start_call(std::string_view dest, const json::object& body, Duration timeout,
                          Callback callback);
  void give_up_call(std::int64_t msg_id);
  void add_handler(std::string type, Handler handler);
  // on(), for a typed message or Message itself.
  template <typename T, typename Function>
  void handle(std::string type, Function handler);
  // What a handler of T gets of a message.
  template <typename T>
  static decltype(auto) content(const Message& message);
  template <typename T, typename Function>
  static auto invoke(Function& handler, const T& request, const Message& message);
  // Runs a coroutine that handles `message`, which it keeps; what it throws becomes the error
  // reply.
  template <typename T, typename Function>
  Task<> serve(Function& handler, Message message);
  template <typename Function>
  static Task<> run(Function function) {
    co_await function();
  }
  void report_failure(const Message& message, const std::exception_ptr& exception);
  [[noreturn]] static void unexpected(const Message& reply, const std::string& what);
  // If it is not a Reply, the error is indefinite: whatever was asked for may have happened.
  template <TypedMessage Reply>
  static Reply read_reply(const Message& reply) {
    if (reply.type() != Reply::type) {
      unexpected(reply, " instead of \"" + std::string(Reply::type) + "\"");
    }
    try {
      return from_body<Reply>(reply.body);
    } catch (const RpcError& error) {
      unexpected(reply, std::string(": ") + error.what());
    }
  }
  template <TypedMessage Reply>
  static Task<Reply> typed(Task<Message> call) {
    const Message reply = co_await std::move(call);
    co_return read_reply<Reply>(reply);
  }
  void require_sendable(const json::object& body) const;
  void require_room() const;

  // Runs user code and logs what it throws.
  template <typename Function>
  void guard(std::string_view what, Function&& function) const;

  std::string id_;
  std::vector<std::string> node_ids_;
  Time now_;
  NodeOptions options_;
  std::unordered_map<std::string, Handler, TypeHash, std::equal_to<>> handlers_;
  std::unordered_map<std::int64_t, PendingCall> calls_;  // by msg_id
  // Begins elsewhere in each life of a node: an answer to a former one must match no call of this.
  std::int64_t next_msg_id_;
  TimerQueue timers_;
  std::shared_ptr<const Action<>> on_wake_;  // shared with its call
  Action<> on_end_;
  std::string& output_;
  Random random_;
  std::shared_ptr<void> program_;  // what the application returned
  TaskSet tasks_;
};

// --- Implementation of the templates ---

template <typename T>
concept IsReply = std::same_as<T, json::object> || TypedMessage<T>;

template <typename Function>
requires std::invocable<Function&, const Message&>
void Node::on(std::string type, Function handler) {
  handle<Message>(std::move(type), std::move(handler));
}

template <TypedMessage T, typename Function>
void Node::on(Function handler) {
  static_assert(
      std::invocable<Function&, const T&, const Message&> || std::invocable<Function&, const T&>,
      "a handler of T takes a const T&, optionally followed by a const Message&");
  handle<T>(std::string(T::type), std::move(handler));
}

template <typename T>
decltype(auto) Node::content(const Message& message) {
  if constexpr (std::same_as<T, Message>) {
    return (message);
  } else {
    return from_body<T>(message.body);
  }
}

template <typename T, typename Function>
auto Node::invoke(Function& handler, const T& request, const Message& message) {
  if constexpr (std::invocable<Function&, const T&, const Message&>) {
    return handler(request, message);
  } else {
    return handler(request);
  }
}

template <typename T, typename Function>
void Node::handle(std::string type, Function function) {
  using Result = decltype(invoke<T>(function, std::declval<const T&>(), std::declval<Message>()));
  static_assert(std::is_void_v<Result> || IsTask<Result>::value || IsReply<Result>,
                "a handler returns a json::object, a typed message, a Task of these, or nothing");
  if constexpr (std::is_void_v<Result>) {
    add_handler(std::move(type), [handler = std::move(function)](const Message& message) mutable {
      invoke<T>(handler, content<T>(message), message);
    });
  } else {
    // The copy in the table outlives its coroutines.
    add_handler(std::move(type),
                [this, handler = std::move(function)](const Message& message) mutable {
                  if constexpr (IsTask<Result>::value) {
                    spawn(serve<T>(handler, message));
                  } else {
                    reply(message, invoke<T>(handler, content<T>(message), message));
                  }
                });
  }
}

template <typename T, typename Function>
Task<> Node::serve(Function& handler, Message message) {
  try {
    const auto& request = content<T>(message);
    using Result = decltype(invoke<T>(handler, request, message));
    if constexpr (std::same_as<Result, Task<>>) {
      co_await invoke<T>(handler, request, message);
    } else {
      reply(message, co_await invoke<T>(handler, request, message));
    }
  } catch (...) {
    report_failure(message, std::current_exception());
  }
}

}  // namespace bruit::maelstrom
