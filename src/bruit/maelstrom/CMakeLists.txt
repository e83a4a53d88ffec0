# The node library for the Maelstrom protocol.
bruit_library(bruit_maelstrom INSTALLED
  maelstrom.h  # includes all that a node needs
  maelstrom/call.h
  maelstrom/codec.h
  maelstrom/errors.h
  maelstrom/fields.h
  maelstrom/json.h
  maelstrom/kv.h
  maelstrom/log.h
  maelstrom/message.h
  maelstrom/node.h
  maelstrom/node_options.h
  maelstrom/node_process.h
  maelstrom/random.h
  maelstrom/run.h
  maelstrom/storage.h
  maelstrom/task.h
  maelstrom/task_set.h
  maelstrom/timer_queue.h)
target_link_libraries(bruit_maelstrom PUBLIC bruit_core Boost::json Threads::Threads)
target_compile_definitions(bruit_maelstrom PUBLIC BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)
