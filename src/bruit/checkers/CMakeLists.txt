# Histories and their checkers. As the lowest library of the workbench it also has basics/, for which a unit of its own
# would only parse the same headers again.
bruit_library(bruit_checkers)
file(GLOB basics CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/bruit/basics/*.cpp")
target_sources(bruit_checkers PRIVATE ${basics})
bruit_unite(bruit_checkers)
target_link_libraries(bruit_checkers PUBLIC bruit_core bruit_maelstrom Boost::json fmt::fmt Threads::Threads
                      PRIVATE ZLIB::ZLIB)

# What runs for each byte of a history or each step of a check, by `perf record`.
bruit_hot(bruit_checkers
  history/edn_scanner.cpp history/history.cpp register/register_linearizability.cpp set/set_full.cpp)
target_sources(bruit_checkers PRIVATE $<TARGET_OBJECTS:bruit_platform>)
