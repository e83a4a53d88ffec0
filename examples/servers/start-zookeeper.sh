#!/bin/sh
# Starts a member of a ZooKeeper ensemble. Arguments are passed on to java. CLASSPATH defaults to Debian's files.
set -eu
cd "$BRUIT_DIR"
printf '%s\n' tickTime=500 initLimit=10 syncLimit=5 "dataDir=$BRUIT_DIR" clientPort=2181 \
  admin.enableServer=false > zoo.cfg
id=0
for node in $BRUIT_NODES; do
  id=$((id + 1))
  echo "server.$id=$node:2888:3888" >> zoo.cfg
  [ "$node" != "$BRUIT_NODE" ] || echo "$id" > myid
done
export CLASSPATH="${CLASSPATH:-/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar}"
exec java -Xmx256m "$@" org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
