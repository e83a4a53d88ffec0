# bruit's own Maelstrom node, and the JSON form of the core's messages.
bruit_library(bruit_broadcast_node EXCLUDED program)
target_link_libraries(bruit_broadcast_node PUBLIC bruit_maelstrom bruit_core)
