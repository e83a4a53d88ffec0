#!/bin/sh
# Starts a member of a RabbitMQ cluster. Arguments are passed on to Erlang's runtime.
set -eu
cd "$BRUIT_DIR"
{
  echo 'log.console = true'
  echo 'log.file = false'
  echo 'cluster_formation.peer_discovery_backend = classic_config'
  for node in $BRUIT_NODES; do echo "cluster_formation.classic_config.nodes.$node = rabbit@$node"; done
} > rabbitmq.conf
echo '[].' > plugins
export HOME="$BRUIT_DIR" RABBITMQ_NODENAME="rabbit@$BRUIT_NODE" RABBITMQ_CONFIG_FILE="$BRUIT_DIR/rabbitmq.conf" \
  RABBITMQ_MNESIA_BASE="$BRUIT_DIR/mnesia" RABBITMQ_LOG_BASE="$BRUIT_DIR/log" \
  RABBITMQ_ENABLED_PLUGINS_FILE="$BRUIT_DIR/plugins" RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-setcookie test $*"
exec rabbitmq-server
