#include "bruit/workbench/nodes/segments/own_request.h"

#include <optional>
#include <utility>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

OwnRequest::OwnRequest(WholeRequest request)
    : request_(std::move(request)),
      record_{.label = request_.label, .only_reads = request_.only_reads} {}

void OwnRequest::advance(sandbox::Segments& network, Time now) {
  if (stage_ == Stage::waiting) {
    record_.connection = network.open_client(step_host, request_.server);
    stage_ = Stage::connecting;
  } else if (stage_ == Stage::connected) {
    stage_ = Stage::sent;
    record_.sent = now.time_since_epoch();
    network.write_client(record_.connection, request_.bytes);
  } else if (stage_ == Stage::ended) {
    close(network);
  }
}

void OwnRequest::on_arrival(const sandbox::WirePacket& packet, Time now) {
  using Kind = sandbox::WirePacket::Kind;
  if (stage_ == Stage::waiting || stage_ == Stage::ended || !owns(packet) || packet.is_lost) return;
  if (!packet.is_from_server) {
    if (packet.kind == Kind::data) record_.order = packet.order;
    return;
  }
  if (packet.kind == Kind::accept && stage_ == Stage::connecting) stage_ = Stage::connected;
  const bool is_last = packet.kind == Kind::close || packet.kind == Kind::reset;
  if (reply_.bytes.size() <= raced_bytes_max) reply_.bytes += packet.bytes;
  if (reader_.unfinished() == nullptr) {
    reply_.bytes.erase(0, reply_.bytes.size() - without_continue(reply_.bytes).size());
  }
  reader_.add(packet.bytes);
  if (is_last) reader_.end();
  const std::optional<HttpMessage> reply = reader_.next(request_.is_head);
  if (!reply && !is_last) return;
  end_request(record_, reply, now.time_since_epoch());
  reply_.closes = is_last || !request_.keeps_alive || !reply->keeps_alive;
  stage_ = Stage::ended;
}

}  // namespace bruit::workbench
