// Challenge 1, echo: send back what was received.
#pragma once

#include "bruit/maelstrom/node.h"

namespace bruit::challenges {

inline void echo(maelstrom::Node& node) {
  node.on("echo", [](const maelstrom::Message& request) {
    auto body = request.body;
    body["type"] = "echo_ok";
    return body;
  });
}

}  // namespace bruit::challenges
