// PacketPrinter: `--log-net-send` and `--log-net-recv`, every message on stderr as it happens.
#pragma once

#include <memory>
#include <optional>

#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/trace/body_writer.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class PacketPrinter : public EventLog {
 public:
  // `options` outlives the printer; its log_net_* flags say what is printed.
  explicit PacketPrinter(const TestOptions& options) : options_(options) {}

  void on_start(const ElementTable& elements) override { bodies_.emplace(options_.load, elements); }
  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;

 private:
  void print(const char* what, const Packet& packet);

  const TestOptions& options_;
  std::optional<BodyWriter> bodies_;  // from on_start() on
};

// Returns null unless the options ask for one.
inline std::unique_ptr<EventLog> make_packet_printer(const TestOptions& options) {
  if (!options.environment.log_net_send && !options.environment.log_net_recv) return nullptr;
  return std::make_unique<PacketPrinter>(options);
}

}  // namespace bruit::workbench
