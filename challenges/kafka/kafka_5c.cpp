#include "kafka_5c.h"

#include "bruit/maelstrom/run.h"

int main() { return bruit::maelstrom::run<bruit::challenges::Kafka5c>(); }
