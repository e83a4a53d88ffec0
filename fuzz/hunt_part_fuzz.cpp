// Parts of searches: any bytes are a part or an error, and what is accepted is written and read
// back the same.
#include <cstdint>
#include <stdexcept>
#include <string>

#include "bruit/search/findings/hunt_part.h"
#include "fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace workbench = bruit::workbench;
  workbench::HuntPart part;
  try {
    part = workbench::parse_hunt_part(std::string(data, data + size));
  } catch (const std::invalid_argument&) {
    return 0;
  }
  const workbench::HuntPart again = workbench::parse_hunt_part(to_text(part));
  require(again.shard == part.shard && again.status == part.status && again.seed == part.seed &&
          again.search == part.search && again.finding == part.finding);
  return 0;
}
