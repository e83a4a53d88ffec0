// Tells tests whether a sanitizer slows the programs down and takes memory of its own.
#pragma once

namespace bruit {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool is_sanitized = true;
#else
inline constexpr bool is_sanitized = false;
#endif

}  // namespace bruit
