// Slow links and starved members must still connect.
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <memory>

#include "bruit/mesh/address.h"
#include "bruit/mesh/executor.h"
#include "mesh/fixture.h"

namespace bruit::mesh::slow_test {
namespace {

using namespace std::chrono_literals;
using boost::asio::ip::tcp;
using boost::system::error_code;

// One direction of a relayed connection. It holds back each chunk for 250 ms.
struct Direction {
  std::shared_ptr<tcp::socket> from, to;
  boost::asio::steady_timer timer{from->get_executor()};
  std::array<char, 4096> bytes{};
};

void forward(const std::shared_ptr<Direction>& way) {
  way->from->async_read_some(boost::asio::buffer(way->bytes), [way](error_code end, size_t size) {
    if (end) return;
    way->timer.expires_after(250ms);
    way->timer.async_wait([way, size](error_code error) {
      boost::asio::write(*way->to, boost::asio::buffer(way->bytes, size), error);
      forward(way);
    });
  });
}

void relay(tcp::acceptor& acceptor, const tcp::endpoint& target) {
  acceptor.async_accept([&acceptor, target](error_code error, tcp::socket accepted) {
    if (error) return;
    const auto near = std::make_shared<tcp::socket>(std::move(accepted));
    const auto far = std::make_shared<tcp::socket>(acceptor.get_executor());
    far->connect(target);
    forward(std::make_shared<Direction>(Direction{near, far}));
    forward(std::make_shared<Direction>(Direction{far, near}));
    relay(acceptor, target);
  });
}

TEST_F(MeshTest, JoinsWhenTheRoundTripsOfADialTogetherExceedTheTimeout) {
  const Mesh a(options());
  const auto loopback = boost::asio::ip::address_v4::loopback();
  boost::asio::io_context context;
  tcp::acceptor acceptor(context, {loopback, 0});
  relay(acceptor, {loopback, detail::parse_address(a.address()).value_or(detail::Address{}).port});
  Options distant = options();
  distant.seeds = {"127.0.0.1:" + std::to_string(acceptor.local_endpoint().port())};
  distant.handshake_timeout = 750ms;
  const Mesh b(distant);
  EXPECT_TRUE(eventually([&] {
    context.poll();
    return b.members().size() == 2;
  }));
}

TEST_F(MeshTest, AStarvedMemberDoesNotBlameItsPeersForItsOwnPauses) {
  Options patient = options();
  patient.handshake_timeout = 1min;
  const Mesh a(patient);
  Options starved = options(&a);
  starved.handshake_timeout = 400ms;
  boost::asio::io_context context;
  const Mesh b = start_on(context, starved);
  EXPECT_TRUE(eventually([&] {
    context.poll_one();
    std::this_thread::sleep_for(250ms);
    return b.status().connections > 0;
  }));
}

}  // namespace
}  // namespace bruit::mesh::slow_test
