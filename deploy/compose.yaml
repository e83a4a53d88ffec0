# Three agents with volumes. docs/agent/deployment.md shows how to build the image and create the two secret files.
name: bruit

x-agent: &agent
  image: bruit-agent
  pull_policy: never
  command:
    - run
    - --join=bruit-peers
    - --secret-file=/run/secrets/cluster.key
    - --data-dir=/var/lib/bruit-agent
    - --client-listen=0.0.0.0:6379
    - --password-file=/run/secrets/password
    - --metrics-listen=0.0.0.0:7411
  networks:
    default:
      aliases: [bruit-peers]
  secrets: [cluster.key, password]
  healthcheck:
    # The same condition as /ready. The image has no HTTP client.
    test: bruit-agent status --json | grep -q '"ready":true'
    interval: 2s
    start_period: 1m
  restart: unless-stopped
  # Enough for --leave-on-stop, if you add it: its handover takes up to 25 s.
  stop_grace_period: 30s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  a:
    <<: *agent
    hostname: a
    volumes: ["data-a:/var/lib/bruit-agent"]
  b:
    <<: *agent
    hostname: b
    volumes: ["data-b:/var/lib/bruit-agent"]
  c:
    <<: *agent
    hostname: c
    volumes: ["data-c:/var/lib/bruit-agent"]

# Compose would take a name of one letter for a drive of Windows.
volumes:
  data-a:
  data-b:
  data-c:

secrets:
  cluster.key:
    file: cluster.key
  password:
    file: password
