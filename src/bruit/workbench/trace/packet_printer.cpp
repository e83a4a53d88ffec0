#include "bruit/workbench/trace/packet_printer.h"

#include <string>

#include "bruit/basics/say.h"

namespace bruit::workbench {

void PacketPrinter::on_sent(const Packet& packet) {
  if (options_.environment.log_net_send) print("send", packet);
}

void PacketPrinter::on_received(const Packet& packet, Time) {
  if (options_.environment.log_net_recv) print("recv", packet);
}

void PacketPrinter::print(const char* what, const Packet& packet) {
  const auto name = [this](Endpoint endpoint) { return name_of(endpoint, options_.load); };
  std::string body;
  bodies_->write_body(packet, body);
  say("{} {{\"id\":{},\"src\":\"{}\",\"dest\":\"{}\",\"body\":{}}}\n", what, packet.id,
      name(packet.source), name(packet.destination), body);
}

}  // namespace bruit::workbench
