# Tests of people's own nodes, in virtual time. One archive, with the workbench in it, whose headers nobody needs but this.
bruit_library(bruit_simulation INSTALLED
  simulation.h  # includes all that a test needs
  simulation/cluster.h
  simulation/simulation.h
  workbench/basics/workload.h
  workbench/options/date.h
  workbench/options/options.h)
target_sources(bruit_simulation PRIVATE $<TARGET_OBJECTS:bruit_workbench_hot> $<TARGET_OBJECTS:bruit_workbench>
               $<TARGET_OBJECTS:bruit_workbench_files> $<TARGET_OBJECTS:bruit_broadcast_node> $<TARGET_OBJECTS:bruit_platform>)
target_sources(bruit_simulation PRIVATE $<TARGET_OBJECTS:bruit_sandbox>)
target_compile_options(bruit_simulation PRIVATE $<$<CONFIG:Release>:-O1>)  # what takes time is the workbench's
target_link_libraries(bruit_simulation PUBLIC bruit_maelstrom bruit_core
                      PRIVATE Boost::json fmt::fmt Threads::Threads ZLIB::ZLIB)
