#include "counter_4.h"

#include "bruit/maelstrom/run.h"

int main() { return bruit::maelstrom::run<bruit::challenges::Counter4>(); }
