// The fields of the options of a test, for json_fields.h. The lists omit the fields that are
// pointers. A new field must be listed here, or the tests of a search do not get it. A test counts
// the fields.
#pragma once

#include "bruit/workbench/options/application.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/record/json_fields.h"

namespace bruit::workbench {

void each_field(Of<LoadOptions> auto& value, auto& field) {
  field("workload", value.workload);
  field("nodes", value.nodes);
  field("rate", value.rate);
  field("time_limit", value.time_limit);
  field("concurrency", value.concurrency);
  field("topology", value.topology);
  field("max_txn_length", value.max_txn_length);
  field("max_writes_per_key", value.max_writes_per_key);
  field("key_count", value.key_count);
  field("only_operations", value.only_operations);
  field("warm_up", value.warm_up);
  field("request_timeout", value.request_timeout);
  field("recovery", value.recovery);
  field("keys", value.keys);
}

void each_field(Of<FaultSetting> auto& value, auto& field) {
  field("value", value.value);
  field("distribution", value.distribution);
}

void each_field(Of<FaultOptions> auto& value, auto& field) {
  field("kinds", value.kinds);
  field("interval", value.interval);
  field("partition_shape", value.partition_shape);
  field("are_in_history", value.are_in_history);
}

void each_field(Of<AvailabilityFraction> auto& value, auto& field) {
  field("at_least", value.at_least);
}

void each_field(Of<PolicyOptions> auto& value, auto& field) {
  field("availability", value.availability);
  field("consistency_models", value.consistency_models);
  field("strict", value.strict);
  field("complete", value.complete);
  field("allows_failures", value.allows_failures);
  field("fails_on", value.fails_on);
  field("requires_proof", value.requires_proof);
  field("expected_recovery", value.expected_recovery);
  field("serving_nodes", value.serving_nodes);
  field("expected_reads", value.expected_reads);
  field("reading_nodes", value.reading_nodes);
}

void each_field(Of<EnvironmentOptions> auto& value, auto& field) {
  field("latency", value.latency);
  field("latency_distribution", value.latency_distribution);
  field("regions", value.regions);
  field("region_latency", value.region_latency);
  field("network", value.network);
  field("capacity", value.capacity);
  field("start_spread", value.start_spread);
  field("start_delays", value.start_delays);
  field("journal_sync", value.journal_sync);
  field("remove_after", value.remove_after);
  field("random_options", value.random_options);
  field("skip_waiting", value.skip_waiting);
  field("virtual_time", value.virtual_time);
  field("check_repeat", value.check_repeat);
  field("date", value.date);
  field("event_limit", value.event_limit);
  field("sockets", value.sockets);
  field("subnet", value.subnet);
  field("server", value.server);
  field("server_shares_files", value.server_shares_files);
  field("keeps_payloads", value.keeps_payloads);
  field("log_stderr", value.log_stderr);
  field("log_net_send", value.log_net_send);
  field("log_net_recv", value.log_net_recv);
}

void each_field(Of<TestOptions> auto& value, auto& field) {
  field("seed", value.seed);
  field("load", value.load);
  field("faults", value.faults);
  field("policy", value.policy);
  field("environment", value.environment);
}

void each_field(Of<ApplicationFlags> auto& value, auto& field) {
  field("checks_without_services", value.checks_without_services);
  field("waits_for_check", value.waits_for_check);
  field("ends_outages_early", value.ends_outages_early);
  field("repeats_setup", value.repeats_setup);
  field("check_at", value.check_at);
}

void each_field(Of<SearchCache> auto& value, auto& field) {
  field("warm_starts", value.warm_starts);
  field("prepared_files", value.prepared_files);
}

}  // namespace bruit::workbench
