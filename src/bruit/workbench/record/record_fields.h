// The fields of each struct in a record. The writer and the reader both follow these lists.
#pragma once

#include "bruit/workbench/record/json_fields.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

void each_field(Of<NamedOperation> auto& value, auto& field) {
  field("index", value.index);
  field("label", value.label);
  field("process", value.process);
  field("node", value.node);
  field("invoked", value.invoked);
  field("completed", value.completed);
  field("text", value.text);
}

void each_field(Of<LinkRate> auto& value, auto& field) {
  field("from", value.from);
  field("to", value.to);
  field("counts_requests", value.counts_requests);
  field("highest", value.highest);
  field("storm", value.storm);
}

void each_field(Of<FailureOrigin> auto& value, auto& field) {
  field("test", value.test);
  field("source", value.source);
  field("context", value.context);
}

void each_field(Of<Verdict::Finding> auto& value, auto& field) {
  field("kind", value.kind);
  field("severity", value.severity);
  field("text", value.text);
  field("operations", value.operations);
  field("node", value.node);
  field("time", value.time);
  field("ended_test", value.ended_test);
  field("may_be_slowness", value.may_be_slowness);
  field("message", value.message);
  field("rate", value.rate);
  field("command", value.command);
  field("struck_service", value.struck_service);
  field("origin", value.origin);
}

void each_field(Of<QuotedLine> auto& value, auto& field) {
  field("time", value.time);
  field("host", value.host);
  field("text", value.text);
  field("is_again", value.is_again);
}

void each_field(Of<Verdict::Story> auto& value, auto& field) {
  field("faults", value.faults);
  field("log", value.log);
}

void each_field(Of<Verdict> auto& value, auto& field) {
  field("findings", value.findings);
  field("missed", value.missed);
  field("story", value.story);
}

void each_field(Of<FateCount> auto& value, auto& field) {
  field("sent", value.sent);
  field("met", value.met);
}

void each_field(Of<LinkEffects> auto& value, auto& field) {
  for (const auto& [name, count] : LinkEffects::fields()) field(name, value.*count);
}

void each_field(Of<PacketRecord> auto& value, auto& field) {
  field("kind", value.kind);
  field("sent", value.sent);
  field("at", value.at);
  field("from", value.from);
  field("to", value.to);
  field("connection", value.connection);
  field("offset", value.offset);
  field("size", value.size);
  field("is_reply", value.is_reply);
  field("is_lost", value.is_lost);
  field("words", value.words);
  field("shown", value.shown);
  field("order", value.order);
  field("label", value.label);
  field("statement", value.statement);
  field("is_part", value.is_part);
  field("begins_http_request", value.begins_http_request);
  field("can_be_refused", value.can_be_refused);
}

void each_field(Of<HostLink> auto& value, auto& field) {
  field("from", value.from);
  field("to", value.to);
}

void each_field(Of<LoadRequest> auto& value, auto& field) {
  field("label", value.label);
  field("connection", value.connection);
  field("order", value.order);
  field("sent", value.sent);
  field("ended", value.ended);
  field("status", value.status);
  field("has_retry_after", value.has_retry_after);
  field("only_reads", value.only_reads);
  field("is_too_large", value.is_too_large);
  field("needs_previous_reply", value.needs_previous_reply);
  field("first_status", value.first_status);
}

void each_field(Of<SegmentObservations::Race> auto& value, auto& field) {
  field("original", value.original);
  field("copy", value.other);
  field("is_with_next", value.is_with_next);
  field("was_claimed", value.was_claimed);
  field("flaw", value.flaw);
  field("held", value.held);
}

void each_field(Of<SegmentObservations::Burst> auto& value, auto& field) {
  field("original", value.original);
  field("copies", value.copies);
}

void each_field(Of<SegmentObservations> auto& value, auto& field) {
  field("requests", value.requests);
  field("struck", value.struck);
  field("race", value.race);
  field("burst", value.burst);
  field("closing_links", value.closing_links);
  field("stale_link", value.stale_link);
}

void each_field(Of<SyncRecord> auto& value, auto& field) {
  field("node", value.node);
  field("began", value.began);
  field("took_effect", value.took_effect);
  field("has_writes", value.has_writes);
  field("grew", value.grew);
  field("call", value.call);
  field("path", value.path);
  field("follows_deletion", value.follows_deletion);
}

void each_field(Of<ChangeRecord> auto& value, auto& field) {
  field("node", value.node);
  field("at", value.at);
  field("new_blocks", value.new_blocks);
  field("loss", value.loss);
  field("call", value.call);
  field("path", value.path);
}

void each_field(Of<DamagedFile> auto& value, auto& field) {
  field("node", value.node);
  field("path", value.path);
}

void each_field(Of<DiskObservations> auto& value, auto& field) {
  field("syncs", value.syncs);
  field("changes", value.changes);
  field("damaged_files", value.damaged_files);
  field("has_synced", value.has_synced);
  field("has_idle_faults", value.has_idle_faults);
}

void each_field(Of<Success> auto& value, auto& field) {
  field("node", value.node);
  field("completed", value.completed);
  field("invoked", value.invoked);
}

void each_field(Of<KeyAccess> auto& value, auto& field) {
  field("kind", value.kind);
  field("key", value.key);
}

void each_field(Of<TimedOperation> auto& value, auto& field) {
  field("at", value.at);
  field("client", value.client);
  field("verb", value.what.verb);
  field("arguments", value.what.arguments);
  field("steps", value.what.steps);
  field("is_for_node", value.is_for_node);
}

void each_field(Of<ClientObservations> auto& value, auto& field) {
  field("successes", value.successes);
  field("reading_nodes", value.reading_nodes);
  field("load", value.load);
  field("timeouts", value.timeouts.count);
  field("last_timeout_operation", value.timeouts.last_operation);
  field("last_timeout_invoked", value.timeouts.last_invoked);
}

void each_field(Of<LineKinds::Shape> auto& value, auto& field) {
  field("has_repeated", value.has_repeated);
  field("is_rare", value.is_rare);
  field("runs", value.runs);
  field("numbers", value.numbers);
}

void each_field(Of<FileUses> auto& value, auto& field) {
  field("project", value.project);
  field("are_private", value.are_private);
  field("warm_programs", value.warm_programs);
}

void each_field(Of<ApplicationObservations> auto& value, auto& field) {
  field("setup_length", value.setup_length);
  field("load_length", value.load_length);
  field("judged_at", value.judged_at);
  field("rates", value.rates);
  field("never_held", value.never_held);
  field("files", value.files);
}

void each_field(Of<Observations> auto& value, auto& field) {
  field("completed_operations", value.completed_operations);
  field("fates", value.fates);
  field("link_effects", value.link_effects);
  field("waited_for_timers", value.waited_for_timers);
  field("packets", value.packets);
  field("has_omitted_packets", value.has_omitted_packets);
  field("segments", value.segments);
  field("disks", value.disks);
  field("application", value.application);
}

void each_field(Of<Repeatability> auto& value, auto& field) {
  field("is_repeatable", value.is_repeatable);
  field("obstacle", value.obstacle);
  field("trace_hash", value.trace_hash);
  field("shared_files", value.shared_files);
  field("waited_in_real_time", value.waited_in_real_time);
  field("why_real_time", value.why_real_time);
}

void each_field(Of<TestRecord> auto& value, auto& field) {
  field("verdict", value.verdict);
  field("seen", value.seen);
  field("repeatability", value.repeatability);
}

// What only a complete record has.
void each_further_field(Of<TestRecord> auto& value, auto& field) {
  field("clients", value.seen.clients);
  field("log_lines", value.seen.application.log_lines.shapes());
}

}  // namespace bruit::workbench
