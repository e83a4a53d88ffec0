# It runs once for each command, so it is not worth optimising.
add_compile_options(${bruit_cold_options})

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
add_library(bruit_terminal STATIC ${sources})
bruit_unite(bruit_terminal)
target_include_directories(bruit_terminal PUBLIC "${PROJECT_SOURCE_DIR}/src")
target_link_libraries(bruit_terminal PUBLIC CLI11::CLI11 fmt::fmt)
