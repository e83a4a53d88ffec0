#include "unique_ids.h"

#include "bruit/maelstrom/run.h"

int main() { return bruit::maelstrom::run<bruit::challenges::UniqueIds>(); }
