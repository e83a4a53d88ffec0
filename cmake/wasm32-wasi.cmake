# WebAssembly with Debian's packages: clang-22, lld-22, wasi-libc, libc++-22-dev-wasm32, libclang-rt-22-dev-wasm32.
set(CMAKE_SYSTEM_NAME Generic)
set(CMAKE_SYSTEM_PROCESSOR wasm32)
set(CMAKE_CXX_COMPILER clang++-22 CACHE STRING "A clang that compiles for wasm32-wasi")
set(CMAKE_CXX_COMPILER_TARGET wasm32-wasi)
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
set(BRUIT_WASM_LIBCXX /usr/include/wasm32-wasi/c++/v1 CACHE PATH "The headers of libc++ for wasm32-wasi")
set(CMAKE_CXX_FLAGS_INIT "-nostdinc++ -isystem ${BRUIT_WASM_LIBCXX}")
