#include "broadcast_3c.h"

#include <iostream>
#include <string_view>

#include "bruit/maelstrom/run.h"

int main(int argc, char** argv) {
  const bool forwards = argc == 1;
  if (!forwards && (argc > 2 || std::string_view(argv[1]) != "--no-forwarding")) {
    std::cerr << "The only argument is --no-forwarding, which needs --topology total.\n";
    return 2;
  }
  return bruit::maelstrom::run<bruit::challenges::Broadcast3c>(forwards);
}
