# `bruit serve`: the store and live simulations in a browser.
bruit_library(bruit_serve EXCLUDED playground)
target_compile_options(bruit_serve PRIVATE ${bruit_light_options})  # what takes time is the workbench's
target_link_libraries(bruit_serve PUBLIC bruit_simulator bruit_report Boost::headers
                      PRIVATE Boost::json fmt::fmt "${BRUIT_URL_LIBRARY}")
file(GLOB web CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/web/*")
bruit_embed(bruit_serve bruit::serve::embedded ${web})
