# Tests of people's own nodes, in virtual time. One archive, with the workbench's libraries in it, whose headers nobody needs but this.
bruit_library(bruit_simulation INSTALLED
  basics/workload.h
  simulation.h  # includes all that a test needs
  simulation/cluster.h
  simulation/simulation.h
  workbench/options/date.h
  workbench/options/options.h)
# The optimised objects come first, as in bruit_optimised_first().
foreach(part workbench_hot simulator_hot checkers_hot checkers workbench simulator search report report_files
        broadcast_node platform sandbox)
  target_sources(bruit_simulation PRIVATE $<TARGET_OBJECTS:bruit_${part}>)
endforeach()
target_compile_options(bruit_simulation PRIVATE ${bruit_light_options})  # what takes time is the workbench's
target_link_libraries(bruit_simulation PUBLIC bruit_maelstrom bruit_core
                      PRIVATE Boost::json fmt::fmt Threads::Threads ZLIB::ZLIB)
