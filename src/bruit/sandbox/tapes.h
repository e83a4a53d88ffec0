// Tapes: the tests of a search do not compute again what an earlier test has computed.
//
// A test is the same run with tapes as without them. linux/warm/tape.h has the mechanism.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

namespace bruit::sandbox {

// How far a test has come, as counters that never decrease. All tests that share a file have the
// same counters. The first is negative while the hosts start, which is when few faults come.
using TestProgress = std::vector<std::int64_t>;

struct TapeOptions {
  // It exists, begins empty, and belongs to one search.
  std::string file;
  std::function<TestProgress()> progress;
  // While each counter is below its limit, the test is the same as one without faults.
  TestProgress limits;
};

// The file grows no further than this, and leaves at least its own size free on its disk.
inline constexpr std::uint64_t tape_bytes_max = std::uint64_t{4} << 30U;

// Returns the result that a test of the search has stored for the key, or else computes it. An
// empty result is not stored.
std::string remember(const std::string& file, const std::string& key,
                     const std::function<std::string()>& compute);

// Sandbox::run() throws this if a host departs from its tape. Its programs have not run, so the
// test must begin again without tapes.
class TapeMismatch : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

}  // namespace bruit::sandbox
