// A seed whose name resolves to several members, through a replacement of getaddrinfo().
#include <dlfcn.h>
#include <netdb.h>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "mesh/fixture.h"

namespace bruit::mesh::shared_name_test {

// "members.test" has one address for each of these ports.
std::unique_ptr<Lines> ports;

}  // namespace bruit::mesh::shared_name_test

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): the names are reserved.
extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                           addrinfo** found) {
  const auto real = reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  if (host == nullptr || host != std::string_view("members.test")) {
    return real(host, service, hints, found);
  }
  int error = EAI_NONAME;
  for (const std::string& port : bruit::mesh::shared_name_test::ports->all()) {
    error = real("127.0.0.1", port.c_str(), hints, found);
    if (error != 0) break;
    while (*found != nullptr) found = &(*found)->ai_next;
  }
  return error;
}

namespace bruit::mesh::shared_name_test {
namespace {

TEST_F(MeshTest, AMemberReachesEveryAddressOfItsSeedsName) {
  ports = std::make_unique<Lines>();
  Options named = options();
  named.seeds = {"members.test:1"};
  named.remove_after = std::chrono::seconds(4);  // the seed is dialled every second
  const Mesh seeker(named);
  named.seeds = {};
  const Mesh a(named);
  const Mesh b(named);
  for (const Mesh* member : {&seeker, &a, &b}) {
    ports->add(member->address().substr(member->address().find(':') + 1));
  }
  EXPECT_TRUE(eventually([&] { return seeker.status().members == 3; }));
}

}  // namespace
}  // namespace bruit::mesh::shared_name_test
