# Run: promtool test rules alerts_test.yaml
# Each check lists all alerts that fire at its time, so no other alert may fire.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: an idle cluster with old counts is quiet after 15 minutes of scrapes, also across a restart
    interval: 1m
    input_series:
      - series: bruit_ready{instance="a"}
        values: 1x19 0 0 1x19
      - series: bruit_journal_failing{instance="a"}
        values: 0x40
      - series: bruit_gaps_total{instance="a"}
        values: 3x19 0x21
      - series: bruit_reader_gaps_total{instance="a"}
        values: 3x19 0x21
      - series: bruit_keys_dropped_early_total{instance="a"}
        values: 3x19 0x21
      - series: bruit_key_waits_abandoned_total{instance="a"}
        values: 3x19 0x21
      - series: bruit_key_bytes{instance="a"}
        values: 79x40
      - series: bruit_key_bytes_limit{instance="a"}
        values: 100x40
      - series: bruit_members{instance="a"}
        values: 3x40
      - series: bruit_suspected_members{instance="a"}
        values: 0x9 1 1 1 0x28
      - series: bruit_missing_members{instance="a"}
        values: 0x40
      - series: bruit_key_sync_age_seconds{instance="a"}
        values: 225x40
      - series: bruit_peer_silence_seconds{instance="a"}
        values: 225x40
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []
  - name: an agent that stays unready
    interval: 1m
    input_series:
      - series: bruit_ready{instance="a"}
        values: 1 0x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="BruitNotReady", instance="a"}'
            value: 1
  - name: a full disk
    interval: 1m
    input_series:
      - series: bruit_journal_failing{instance="a"}
        values: 0 0 1 1 1 0
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="BruitDiskFailing", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  - name: a gap
    interval: 1m
    input_series:
      - series: bruit_gaps_total{instance="a"}
        values: 0x4 1x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="BruitGap", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: a gap of a reader
    interval: 1m
    input_series:
      - series: bruit_reader_gaps_total{instance="a"}
        values: 0x4 1x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="BruitReaderGap", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: keys that were dropped early
    interval: 1m
    input_series:
      - series: bruit_keys_dropped_early_total{instance="a"}
        values: 0x4 1x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="BruitKeysDroppedEarly", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: an abandoned fence
    interval: 1m
    input_series:
      - series: bruit_key_waits_abandoned_total{instance="a"}
        values: 0x4 1x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="BruitKeyWaitsAbandoned", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: keys near their limit
    interval: 1m
    input_series:
      - series: bruit_key_bytes{instance="a"}
        values: 80x4 81x10
      - series: bruit_key_bytes_limit{instance="a"}
        values: 100x15
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="BruitKeysNearLimit", instance="a"}'
            value: 1
  - name: a member that is suspected and then missing
    interval: 1m
    input_series:
      - series: bruit_suspected_members{instance="a"}
        values: 1x5 0x10
      - series: bruit_missing_members{instance="a"}
        values: 0x5 1x10
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="BruitMemberUnreachable", instance="a"}'
            value: 1
  - name: a member whose keys make no progress
    interval: 1m
    input_series:
      - series: bruit_key_sync_age_seconds{instance="a"}
        values: 0+60x20
      - series: bruit_peer_silence_seconds{instance="a"}
        values: 1x20
      - series: bruit_members{instance="a"}
        values: 3x20
      - series: bruit_missing_members{instance="a"}
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="BruitMemberStale", instance="a"}'
            value: 1
  - name: a member without keys that has lost all others
    interval: 1m
    input_series:
      - series: bruit_key_sync_age_seconds{instance="a"}
        values: 0x20
      - series: bruit_peer_silence_seconds{instance="a"}
        values: 0+60x20
      - series: bruit_members{instance="a"}
        values: 1x20
      - series: bruit_missing_members{instance="a"}
        values: 2x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="BruitMemberStale", instance="a"}'
            value: 1
  - name: the only member is not stale
    interval: 1m
    input_series:
      - series: bruit_key_sync_age_seconds{instance="a"}
        values: 0+60x20
      - series: bruit_peer_silence_seconds{instance="a"}
        values: 0x20
      - series: bruit_members{instance="a"}
        values: 1x20
      - series: bruit_missing_members{instance="a"}
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: an agent returns after an outage, and has counted before its first scrape
    interval: 1m
    input_series:
      - series: bruit_gaps_total{instance="a"}
        values: 0x19 stale _x29 2x30
      - series: bruit_reader_gaps_total{instance="a"}
        values: 0x19 stale _x29 2x30
      - series: bruit_keys_dropped_early_total{instance="a"}
        values: 0x19 stale _x29 2x30
      - series: bruit_key_waits_abandoned_total{instance="a"}
        values: 0x19 stale _x29 2x30
      - series: bruit_clients_refused_total{instance="a"}
        values: 0x19 stale _x29 2x30
      - series: bruit_refusal_causes_total{instance="a",command="incr",cause="unknown"}
        values: 0x19 stale _x29 2x30
      - series: bruit_start_time_seconds{instance="a"}
        values: 100x19 stale _x29 200x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 49m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - labels: '{alertname="BruitGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitReaderGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeysDroppedEarly", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeyWaitsAbandoned", instance="a"}'
            value: 1
          - labels: '{alertname="BruitClientsRefused", instance="a"}'
            value: 1
          - labels: '{alertname="BruitCommandsRefused", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 64m
        exp_samples:
          - labels: '{alertname="BruitGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitReaderGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeysDroppedEarly", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeyWaitsAbandoned", instance="a"}'
            value: 1
          - labels: '{alertname="BruitClientsRefused", instance="a"}'
            value: 1
          - labels: '{alertname="BruitCommandsRefused", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: []
  - name: an agent restarts between two scrapes, and reaches its former counts
    interval: 1m
    input_series:
      - series: bruit_gaps_total{instance="a"}
        values: 1x60
      - series: bruit_reader_gaps_total{instance="a"}
        values: 1x60
      - series: bruit_keys_dropped_early_total{instance="a"}
        values: 1x60
      - series: bruit_key_waits_abandoned_total{instance="a"}
        values: 1x60
      - series: bruit_clients_refused_total{instance="a"}
        values: 1x60
      - series: bruit_refusal_causes_total{instance="a",command="incr",cause="unknown"}
        values: 1x60
      - series: bruit_start_time_seconds{instance="a"}
        values: 100x29 200x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="BruitGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitReaderGap", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeysDroppedEarly", instance="a"}'
            value: 1
          - labels: '{alertname="BruitKeyWaitsAbandoned", instance="a"}'
            value: 1
          - labels: '{alertname="BruitClientsRefused", instance="a"}'
            value: 1
          - labels: '{alertname="BruitCommandsRefused", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []
  - name: failed scrapes do not revive old counts
    interval: 1m
    input_series:
      - series: bruit_gaps_total{instance="a"}
        values: 1x19 stale _x29 1x30
      - series: bruit_reader_gaps_total{instance="a"}
        values: 1x19 stale _x29 1x30
      - series: bruit_keys_dropped_early_total{instance="a"}
        values: 1x19 stale _x29 1x30
      - series: bruit_key_waits_abandoned_total{instance="a"}
        values: 1x19 stale _x29 1x30
      - series: bruit_clients_refused_total{instance="a"}
        values: 1x19 stale _x29 1x30
      - series: bruit_refusal_causes_total{instance="a",command="incr",cause="unknown"}
        values: 1x19 stale _x29 1x30
      - series: bruit_start_time_seconds{instance="a"}
        values: 100x19 stale _x29 100x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
  - name: only a new host may join with a gap
    interval: 1m
    input_series:
      - series: bruit_gaps_total{instance="new"}
        values: _x30 1x20
      - series: bruit_started_empty{instance="new"}
        values: _x30 1x20
      - series: bruit_gaps_total{instance="restored"}
        values: _x30 1x20
      - series: bruit_started_empty{instance="restored"}
        values: _x30 0x20
      - series: bruit_gaps_total{instance="emptied"}
        values: 0 stale _x28 1x20
      - series: bruit_started_empty{instance="emptied"}
        values: 1 stale _x28 1x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - labels: '{alertname="BruitGap", instance="emptied"}'
            value: 1
          - labels: '{alertname="BruitGap", instance="restored"}'
            value: 1
  - name: steady refusals hide no new one, and those of an exporter raise no alert
    interval: 1m
    input_series:
      - series: bruit_start_time_seconds{instance="a"}
        values: 100x40
      - series: bruit_refusal_causes_total{instance="a",command="slowlog",cause="unknown"}
        values: 1+1x40
      - series: bruit_refusal_causes_total{instance="a",command="latency",cause="unknown"}
        values: 1+1x40
      - series: bruit_refusal_causes_total{instance="a",command="client",cause="unknown|list"}
        values: 1+1x40
      - series: bruit_refusal_causes_total{instance="a",command="client",cause="unknown|tracking"}
        values: _x20 1x20
    promql_expr_test:
      - expr: count by (alertname, command, cause) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - labels: '{alertname="BruitCommandsRefused", command="client", cause="unknown|list"}'
            value: 1
      - expr: count by (alertname, command, cause) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="BruitCommandsRefused", command="client", cause="unknown|list"}'
            value: 1
          - labels: '{alertname="BruitCommandsRefused", command="client", cause="unknown|tracking"}'
            value: 1
      - expr: count by (alertname, command, cause) (ALERTS{alertstate="firing"})
        eval_time: 36m
        exp_samples:
          - labels: '{alertname="BruitCommandsRefused", command="client", cause="unknown|list"}'
            value: 1
  - name: agents that are down, a short restart, and the target of another program
    interval: 1m
    input_series:
      - series: up{job="bruit-agent",instance="never"}
        values: 0x20
      - series: up{job="bruit-agent",instance="restarting"}
        values: 1x7 0 0 1x10
      - series: up{job="cache",instance="renamed"}
        values: 1x4 0x15
      - series: bruit_build_info{job="cache",instance="renamed"}
        values: 1x4 stale
      - series: up{job="node",instance="renamed"}
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="BruitAgentDown", instance="never"}'
            value: 1
          - labels: '{alertname="BruitAgentDown", instance="renamed"}'
            value: 1
  - name: a subscriber that stays behind, and one that works through a burst
    interval: 1m
    input_series:
      - series: bruit_lagging_subscribers{instance="stalled"}
        values: 0 1x10
      - series: bruit_lagging_subscribers{instance="burst"}
        values: 0x4 1 1 1 0x3
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="BruitSubscriberLagging", instance="stalled"}'
            value: 1
