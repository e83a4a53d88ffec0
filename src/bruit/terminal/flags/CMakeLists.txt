# The parsers of flag values. Nothing here is worth optimising, and without it CLI11 costs a third less to compile.
add_compile_options(${bruit_light_options})

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
add_library(bruit_flag_parsers STATIC ${sources})
bruit_unite(bruit_flag_parsers)
target_link_libraries(bruit_flag_parsers PUBLIC bruit_core bruit_terminal)
