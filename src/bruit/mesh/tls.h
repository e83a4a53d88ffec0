// TLS 1.3 with an external pre-shared key and an ephemeral key exchange, on bytes in memory.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/mesh/keys.h"

namespace bruit::mesh::detail {

class TlsContext {
 public:
  // `keys` is not empty. Throws Error.
  explicit TlsContext(std::vector<Key> keys);

  void set_keys(std::vector<Key> keys) { keys_ = std::move(keys); }
  const Key& dialling_key() const { return keys_.front(); }
  const Key* find(const KeyIdentity& identity) const;
  SSL_CTX* native() const { return context_.get(); }

 private:
  std::vector<Key> keys_;
  std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context_;
};

class TlsSession {
 public:
  enum class Role { client, server };

  // `context` outlives every call but the destructor. Throws std::bad_alloc.
  TlsSession(const TlsContext& context, Role role);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // Takes bytes from the peer, advances the handshake, and appends what they decrypt to to `plain`.
  // A client starts with no bytes. Returns false if the session has failed or ended.
  bool receive(std::string_view bytes, std::string& plain);
  // Sends `head` and then `plain`. Requires is_established(). Returns false if the session has
  // failed.
  bool send(std::string head, std::string_view plain);
  bool send(std::string_view plain) { return send({}, plain); }
  // Appends the bytes for the peer to `bytes`.
  void take_output(std::string& bytes);

  // Whether the peer has proved that it holds a key.
  bool is_established() const { return is_established_; }
  // The key that the handshake uses, once it is chosen.
  const std::optional<KeyIdentity>& key() const { return key_; }
  const std::string& error() const { return error_; }

 private:
  static int use_key(SSL* ssl, const EVP_MD* digest, const unsigned char** identity,
                     std::size_t* size, SSL_SESSION** session);
  static int find_key(SSL* ssl, const unsigned char* identity, std::size_t size,
                      SSL_SESSION** session);
  static const BIO_METHOD* bio_method();
  static int read_input(BIO* bio, char* bytes, std::size_t size, std::size_t* count);
  static int write_output(BIO* bio, const char* bytes, std::size_t size, std::size_t* count);
  bool is_waiting(int result);

  const TlsContext& context_;
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
  std::string_view input_;  // what OpenSSL has not read yet; valid during receive()
  std::string output_;
  std::optional<KeyIdentity> key_;
  bool is_established_ = false;
  std::string error_;
};

}  // namespace bruit::mesh::detail
