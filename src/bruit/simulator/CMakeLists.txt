# Tests with nodes in this process: simulations, the explorer, open clusters and their invariants.
bruit_library(bruit_simulator)
target_link_libraries(bruit_simulator PUBLIC bruit_workbench)

# What runs for each event of a simulation, by `perf record`.
bruit_hot(bruit_simulator in_process_host.cpp invariants/invariants.cpp)
