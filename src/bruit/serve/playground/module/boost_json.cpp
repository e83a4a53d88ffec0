// Boost.JSON has no library for WebAssembly; this is its source.
#include <boost/json/src.hpp>
