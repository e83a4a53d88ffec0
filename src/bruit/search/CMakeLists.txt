# The search for failing tests, its plan and its findings.
bruit_library(bruit_search)
target_compile_options(bruit_search PRIVATE ${bruit_cold_options})  # Its tests take the time.
target_link_libraries(bruit_search PUBLIC bruit_simulator)
