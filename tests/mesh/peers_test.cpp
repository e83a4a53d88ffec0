// Peers that must be refused, and a member on the caller's executor.
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <memory>

#include "bruit/mesh/address.h"
#include "bruit/mesh/executor.h"
#include "bruit/mesh/frames.h"
#include "bruit/mesh/tls.h"
#include "mesh/fixture.h"

namespace bruit::mesh::peers_test {
namespace {

using boost::asio::ip::tcp;

tcp::socket connect_to(boost::asio::io_context& context, const Mesh& member) {
  tcp::socket socket(context);
  const auto address = detail::parse_address(member.address()).value_or(detail::Address{});
  socket.connect({boost::asio::ip::address_v4::loopback(), address.port});
  return socket;
}

std::size_t bytes_until_closed(tcp::socket& socket) {
  std::string buffer(4096, '\0');
  boost::system::error_code error;
  std::size_t total = 0;
  while (!error) total += socket.read_some(boost::asio::buffer(buffer), error);
  return total;
}

TEST_F(MeshTest, RefusesAWrongKeyAndAForeignClusterAndLogsEachOnce) {
  Mesh a(options());
  ASSERT_TRUE(a.publish("t", "secret"));
  Options stranger = options(&a);
  stranger.key_file = write("other", generate_key());
  Options foreigner = options(&a);
  foreigner.cluster = "elsewhere";
  stranger.log = foreigner.log = [](LogLevel, std::string_view) {};
  const Mesh b(stranger);
  const Mesh c(foreigner);
  ASSERT_TRUE(eventually([&] {
    const Counters counters = a.status().counters;
    return counters.wrong_key >= 2 && counters.foreign_cluster >= 2;
  }));
  EXPECT_EQ(b.length(all_topics) + c.length(all_topics), 0U);
  EXPECT_EQ(a.members().size(), 1U);
  EXPECT_EQ(log.count("TLS handshake failed"), 1);
  EXPECT_EQ(log.count("\"elsewhere\""), 1);
}

TEST_F(MeshTest, ACopiedDataDirectoryTakesANewId) {
  {
    const Mesh first(options(nullptr, "a"));
  }
  std::filesystem::copy(directory / "a", directory / "copy");
  const Mesh a(options(nullptr, "a"));
  const MemberId id = a.status().id;
  std::this_thread::sleep_for(std::chrono::milliseconds(200));  // which makes it the senior
  const Mesh copy(options(&a, "copy"));
  EXPECT_TRUE(eventually([&] { return a.status().members == 2 && copy.status().members == 2; }));
  EXPECT_EQ(a.status().id, id);
  EXPECT_NE(copy.status().id, id);
  EXPECT_EQ(a.status().counters.duplicate_id, 1U);
}

TEST_F(MeshTest, ClosesGarbageAndSilentConnectionsWhileMembersJoin) {
  Options limited = options();
  limited.handshakes_max = 4;
  limited.handshake_timeout = std::chrono::seconds(2);
  Mesh a(limited);
  ASSERT_TRUE(a.publish("t", "secret"));
  boost::asio::io_context context;
  tcp::socket garbage = connect_to(context, a);
  boost::asio::write(garbage, boost::asio::buffer(std::string(100, 'x')));
  EXPECT_LE(bytes_until_closed(garbage), 7U);  // a TLS alert
  std::vector<tcp::socket> silent;
  while (silent.size() < 20) silent.push_back(connect_to(context, a));
  const Mesh b(options(&a));
  EXPECT_TRUE(eventually([&] { return b.length("t") == 1; }));
  for (tcp::socket& socket : silent) EXPECT_EQ(bytes_until_closed(socket), 0U);
  EXPECT_GE(a.status().counters.handshakes_abandoned, 20U);
}

TEST_F(MeshTest, RefusesAServerWithACertificateInsteadOfTheKey) {
  const std::shared_ptr<EVP_PKEY> pair(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"),
                                       EVP_PKEY_free);
  const std::shared_ptr<X509> certificate(X509_new(), X509_free);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), 0);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), 3600);
  X509_set_pubkey(certificate.get(), pair.get());
  ASSERT_GT(X509_sign(certificate.get(), pair.get(), EVP_sha256()), 0);
  const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  ASSERT_EQ(SSL_CTX_use_certificate(context.get(), certificate.get()), 1);
  ASSERT_EQ(SSL_CTX_use_PrivateKey(context.get(), pair.get()), 1);
  const std::shared_ptr<SSL> server(SSL_new(context.get()), SSL_free);
  SSL_set_bio(server.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));

  const detail::TlsContext tls(detail::read_key_file(directory / "key"));
  detail::TlsSession client(tls, detail::TlsSession::Role::client);
  std::string bytes;
  std::string plain;
  ASSERT_TRUE(client.receive({}, plain));
  client.take_output(bytes);
  BIO_write(SSL_get_rbio(server.get()), bytes.data(), static_cast<int>(bytes.size()));
  SSL_accept(server.get());
  bytes.resize(BIO_ctrl_pending(SSL_get_wbio(server.get())));
  BIO_read(SSL_get_wbio(server.get()), bytes.data(), static_cast<int>(bytes.size()));
  EXPECT_FALSE(client.receive(bytes, plain));
  EXPECT_FALSE(client.is_established());
  EXPECT_EQ(client.error(), "certificate verify failed");
}

TEST(Frames, AcceptALaterReleaseOnlyIfItSharesAVersion) {
  const detail::Hello ours{.member = 1};
  detail::Hello theirs{.version_max = 200, .member = 2};
  EXPECT_EQ(detail::decode_hello(encode_hello(theirs) + "later fields"), theirs);
  EXPECT_FALSE(check_hello(ours, theirs));
  theirs.version_min = 199;
  EXPECT_EQ(check_hello(ours, theirs).value_or(detail::Refusal{}).counter,
            &Counters::unknown_version);
}

TEST_F(MeshTest, RunsOnTheCallersExecutorAndThenReleasesIt) {
  boost::asio::io_context context;
  std::vector<std::string> events;
  {
    Mesh a = start_on(context, options(nullptr, "a"));
    Mesh b = start_on(context, options(&a));
    const auto subscription =
        b.subscribe(all_topics, Cursor::oldest(),
                    [&](const Value& value) { events.emplace_back(value.topic); }, {});
    a.async_publish("t", "v", [&](const PublishResult& result) {
      events.emplace_back(result ? "done" : "failed");
    });
    EXPECT_TRUE(events.empty());
    EXPECT_THROW(static_cast<void>(a.publish("t", "v")), std::logic_error);
    while (events.size() < 2) context.run_one();
  }
  context.run();
  EXPECT_THAT(events, testing::ElementsAre("done", "t"));
}

}  // namespace
}  // namespace bruit::mesh::peers_test
