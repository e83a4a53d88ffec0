# cmake --build build/release --target playground makes build/release/playground/: the live page with the simulator
# in it, for any static host. The module has a build of its own, with clang for WebAssembly.
set(folder "${CMAKE_BINARY_DIR}/playground")
set(module "${CMAKE_CURRENT_BINARY_DIR}/module")
file(GLOB web CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/web/*.js")
set(pages "${PROJECT_SOURCE_DIR}/src/bruit/serve/web")
set(shared live.js film.js cluster_view.js cluster_panel.js traffic_view.js frontier_view.js schedule.js settings.js
    common.js copy.js style.css live.css)
list(TRANSFORM shared PREPEND "${pages}/")
add_custom_target(playground
  COMMAND "${CMAKE_COMMAND}" -S "${CMAKE_CURRENT_SOURCE_DIR}/module" -B "${module}" -G Ninja
          "-DCMAKE_TOOLCHAIN_FILE=${PROJECT_SOURCE_DIR}/cmake/wasm32-wasi.cmake" -DCMAKE_BUILD_TYPE=Release
          "-DCMAKE_CXX_COMPILER_LAUNCHER=${CMAKE_CXX_COMPILER_LAUNCHER}"
  COMMAND "${CMAKE_COMMAND}" --build "${module}"
  COMMAND "${CMAKE_COMMAND}" -E make_directory "${folder}/web"
  COMMAND "${CMAKE_COMMAND}" -E copy "${pages}/live.html" "${folder}/index.html"
  COMMAND "${CMAKE_COMMAND}" -E copy ${shared} ${web} "${module}/bruit.wasm" "${folder}/web"
  COMMENT "The playground: ${folder}"
  VERBATIM USES_TERMINAL)
