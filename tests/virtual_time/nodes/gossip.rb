#!/usr/bin/env ruby
# The node of examples/broadcast.go.
require "json"
require "set"

$stdout.sync = true
lock = Mutex.new
name = nil
values = Set.new
unacknowledged = {}
post = ->(dest, body) { $stdout.write("#{JSON.generate(src: name, dest: dest, body: body)}\n") }

Thread.new do
  loop do
    sleep(rand(0.1..0.2))
    lock.synchronize do
      unacknowledged.each { |peer, pending| post.(peer, { type: "gossip", messages: pending.to_a }) if pending.any? }
    end
  end
end

$stdin.each_line do |line|
  request = JSON.parse(line)
  body = request["body"]
  reply = { type: "#{body['type']}_ok", in_reply_to: body["msg_id"] }.compact
  lock.synchronize do
    case body["type"]
    when "init"
      name = body["node_id"]
      (body["node_ids"] - [name]).each { |peer| unacknowledged[peer] = Set.new }
    when "broadcast" then [values, *unacknowledged.values].each { |known| known << body["message"] }
    when "read" then reply[:messages] = values.to_a
    when "gossip" then values.merge(reply[:messages] = body["messages"])
    when "gossip_ok" then next unacknowledged[request["src"]].subtract(body["messages"])
    end
    post.(request["src"], reply)
  end
end
