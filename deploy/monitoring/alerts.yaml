# Alerts for Prometheus. docs/agent/alerts.md has the remedy of each, and alerts_test.yaml their tests.
# Each runbook_url is relative to the root of bruit's source. Put the address of your copy before it.
groups:
  - name: bruit-agent
    rules:
      # Each alert on a counter has two parts. increase() finds a rise between two scrapes. It misses what an agent
      # counts between its start and its first scrape, such as the gap of an agent that returns after an outage. The
      # second part therefore finds each count that this process did not already have 15 minutes ago.
      - record: bruit:restarted_recently
        expr: bruit_start_time_seconds != last_over_time(bruit_start_time_seconds[1d] offset 15m)
      - alert: BruitAgentDown
        # The second part covers a job with another name.
        expr: up{job="bruit-agent"} == 0 or (up == 0 and on (job, instance) last_over_time(bruit_build_info[1d]))
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: The agent is down"
          description: >-
            Prometheus cannot scrape it, so its other alerts are silent. Start the agent, or repair the link.
          runbook_url: docs/agent/alerts.md#bruitagentdown
      - alert: BruitNotReady
        expr: bruit_ready == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: The agent is not ready"
          description: >-
            `bruit-agent status` names the problem.
          runbook_url: docs/agent/alerts.md#bruitnotready
      - alert: BruitDiskFailing
        expr: bruit_journal_failing == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: The agent cannot write its journal"
          description: >-
            Its disk is full, fails or hangs, so it refuses writes. Free space in its data directory.
          runbook_url: docs/agent/alerts.md#bruitdiskfailing
      - alert: BruitGap
        # The last line leaves out the gap with which a new host joins.
        expr: >-
          increase(bruit_gaps_total[15m]) > 0 or (bruit_gaps_total > 0
          unless (bruit_gaps_total == last_over_time(bruit_gaps_total[1d] offset 15m)
          unless bruit:restarted_recently)
          unless (bruit_started_empty == 1 unless last_over_time(bruit_gaps_total[1d] offset 15m)))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: The agent has missed messages"
          description: >-
            Its peers dropped them before it received them. Rebuild what depends on them, and raise the retention.
          runbook_url: docs/agent/alerts.md#bruitgap
      - alert: BruitReaderGap
        expr: >-
          increase(bruit_reader_gaps_total[15m]) > 0 or (bruit_reader_gaps_total > 0
          unless (bruit_reader_gaps_total == last_over_time(bruit_reader_gaps_total[1d] offset 15m)
          unless bruit:restarted_recently))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: A client of the agent has missed messages or events"
          description: >-
            It was too slow or away for too long, or the agent had a gap.
          runbook_url: docs/agent/alerts.md#bruitreadergap
      - alert: BruitCommandsRefused
        # Each command and cause has its own alert, so a harmless refusal hides no other. Exporters for Redis send
        # SLOWLOG and LATENCY at every scrape.
        expr: >-
          (increase(bruit_refusal_causes_total[15m]) > 0 or (bruit_refusal_causes_total > 0
          unless (bruit_refusal_causes_total == last_over_time(bruit_refusal_causes_total[1d] offset 15m)
          unless ignoring (command, cause) bruit:restarted_recently)))
          unless last_over_time(bruit_refusal_causes_total{command=~"slowlog|latency"}[15m])
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: The agent has refused commands: {{ $labels.command }} ({{ $labels.cause }})
          description: >-
            A framework may hide the error. Search the log of the agent for "refused the command".
          runbook_url: docs/agent/alerts.md#bruitcommandsrefused
      - alert: BruitClientsRefused
        expr: >-
          increase(bruit_clients_refused_total[15m]) > 0 or (bruit_clients_refused_total > 0
          unless (bruit_clients_refused_total == last_over_time(bruit_clients_refused_total[1d] offset 15m)
          unless bruit:restarted_recently))
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: The agent has refused clients at --max-clients"
          description: >-
            Find the program that leaks connections, or raise --max-clients and the limit of open files.
          runbook_url: docs/agent/alerts.md#bruitclientsrefused
      - alert: BruitKeysNearLimit
        expr: bruit_key_bytes / bruit_key_bytes_limit > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: The keys take over 80 % of --key-bytes"
          description: >-
            At the limit, writes fail with OOM. Delete keys, or raise the limit on every agent.
          runbook_url: docs/agent/alerts.md#bruitkeysnearlimit
      - alert: BruitKeysDroppedEarly
        expr: >-
          increase(bruit_keys_dropped_early_total[15m]) > 0 or (bruit_keys_dropped_early_total > 0
          unless (bruit_keys_dropped_early_total == last_over_time(bruit_keys_dropped_early_total[1d] offset 15m)
          unless bruit:restarted_recently))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: The agent has dropped expired keys early"
          description: >-
            An extension by another agent may be lost. Reconnect or remove the absent agents.
          runbook_url: docs/agent/alerts.md#bruitkeysdroppedearly
      - alert: BruitMemberUnreachable
        expr: bruit_suspected_members + bruit_missing_members > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: The agent cannot reach another agent"
          description: >-
            `bruit-agent members` names it. Start it, repair the link, or remove it.
          runbook_url: docs/agent/alerts.md#bruitmemberunreachable
      - alert: BruitMemberStale
        expr: >-
          (bruit_key_sync_age_seconds > 900 or bruit_peer_silence_seconds > 900)
          and bruit_members + bruit_missing_members > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: The agent has not synced with a peer for 15 minutes"
          description: >-
            It answers reads from an old state. Repair its links, or send its clients elsewhere.
          runbook_url: docs/agent/alerts.md#bruitmemberstale
      - alert: BruitKeyWaitsAbandoned
        expr: >-
          increase(bruit_key_waits_abandoned_total[15m]) > 0 or (bruit_key_waits_abandoned_total > 0
          unless (bruit_key_waits_abandoned_total == last_over_time(bruit_key_waits_abandoned_total[1d] offset 15m)
          unless bruit:restarted_recently))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: Messages have overtaken their keys"
          description: >-
            A subscriber may have read an old value. Purge the caches on this host.
          runbook_url: docs/agent/alerts.md#bruitkeywaitsabandoned
      - alert: BruitSubscriberLagging
        expr: bruit_lagging_subscribers > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: A subscriber of the agent does not keep up"
          description: >-
            It will get a gap, and a restart repeats its messages for other subscribers. Speed it up, or disconnect it.
          runbook_url: docs/agent/alerts.md#bruitsubscriberlagging
