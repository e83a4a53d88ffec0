#!/usr/bin/env bash
# macos.sh SOURCE WORK LIBRARIES BOOST: cross-compiles and links the programs for arm64 macOS with zig, unoptimised.
# LIBRARIES is a Linux conda environment. Its headers are portable, and its shared libraries supply symbol names.
# BOOST is the directory of Boost's headers.
set -euo pipefail

readonly source=$1 work=$2 libraries=$3 boost=$4 prefix=$2/prefix
here=$(cd "$(dirname "$0")" && pwd)
export ZIG_GLOBAL_CACHE_DIR=$work/zig-cache ZIG_LOCAL_CACHE_DIR=$work/zig-cache

# write_stub LIBRARY INSTALL_NAME: to link against a shared library, the linker needs only a text stub, as in Apple's SDK.
write_stub() {
  local symbols
  symbols=$(nm --dynamic --defined-only "$libraries/lib/lib$1.so" |
    awk '$2 == "T" { sub(/@.*/, "", $3); print "_" $3 }' | paste -s -d ,)
  cat > "$prefix/lib/lib$1.tbd" << END
--- !tapi-tbd
tbd-version: 4
targets: [ arm64-macos ]
install-name: '$2'
exports:
  - targets: [ arm64-macos ]
    symbols: [ $symbols ]
...
END
}

mkdir -p "$prefix"/{bin,include,lib}
ln -sf "$boost" "$libraries"/include/{fmt,CLI,openssl,toml++,yaml-cpp,sqlite3.h,xxhash.h,zlib.h,zconf.h} "$prefix/include"
write_stub z /usr/lib/libz.1.dylib
write_stub sqlite3 /usr/lib/libsqlite3.dylib
write_stub ssl @rpath/libssl.3.dylib
write_stub crypto @rpath/libcrypto.3.dylib

if [[ ! -e $prefix/lib/libboost_url.a ]]; then
  # Boost 1.81 uses types that C++23 deprecates.
  for tool in 'c++ -target aarch64-macos -D_LIBCPP_DISABLE_DEPRECATION_WARNINGS' ar ranlib; do
    printf '#!/bin/sh\nexec "%s" %s "$@"\n' "$(command -v zig)" "$tool" > "$prefix/bin/${tool%% *}"
  done
  chmod +x "$prefix"/bin/*
  for library in json url; do
    echo "#include <boost/$library/src.hpp>" > "$work/boost_$library.cpp"
    "$prefix/bin/c++" -std=c++23 -O0 -g0 -fno-sanitize=undefined -isystem "$prefix/include" \
      -c "$work/boost_$library.cpp" -o "$work/boost_$library.o"
    "$prefix/bin/ar" rcs "$prefix/lib/libboost_$library.a" "$work/boost_$library.o"
  done
fi

# The symbols of a C++ library depend on the standard library, so a stand-in defines those that bruit uses.
if [[ ! -e $prefix/lib/libyaml-cpp.a ]]; then
  cat > "$work/yaml.cpp" << 'END'
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>
namespace YAML {
class Scanner {};
struct Directives {};
Exception::~Exception() noexcept = default;
Parser::Parser(std::istream&) {}
Parser::~Parser() = default;
bool Parser::HandleNextDocument(EventHandler&) { return false; }
}
END
  "$prefix/bin/c++" -std=c++23 -O0 -g0 -fno-sanitize=undefined -isystem "$prefix/include" \
    -c "$work/yaml.cpp" -o "$work/yaml.o"
  "$prefix/bin/ar" rcs "$prefix/lib/libyaml-cpp.a" "$work/yaml.o"
fi

# zig has clang 20. Apple's clang lags behind as well.
cmake -S "$source" -B "$work/build" -G Ninja --toolchain "$here/macos.cmake" \
  -DCMAKE_BUILD_TYPE=Debug '-DCMAKE_CXX_FLAGS_DEBUG=-O0 -g0 -fno-sanitize=undefined' -DBRUIT_WERROR=ON \
  -DBUILD_TESTING=OFF '-DBRUIT_OLDEST_COMPILERS=Clang 20' "-DMACOS_PREFIX=$prefix"
cmake --build "$work/build" --target bruit bruit-agent -- -k 0

# A 64-bit Mach-O file for arm64 starts with these bytes.
for program in "$work"/build/bin/{bruit,bruit-agent}; do
  [[ $(od -An -tx1 -N8 "$program") == ' cf fa ed fe 0c 00 00 01' ]] || exit 1
  echo "linked $program for arm64 macOS"
done
