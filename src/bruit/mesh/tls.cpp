#include "bruit/mesh/tls.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <new>
#include <utility>

#include "bruit/mesh/options.h"

namespace bruit::mesh::detail {
namespace {

// A pre-shared key is bound to one hash function, so both suites use SHA-256.
constexpr const char* cipher_suites = "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256";
constexpr std::array<unsigned char, 2> aes_128_gcm_sha256{0x13, 0x01};

// OpenSSL takes an external key in the form of a session, which it then owns. Null on failure.
SSL_SESSION* session_of(SSL* ssl, const Key& key) {
  const SSL_CIPHER* cipher = SSL_CIPHER_find(ssl, aes_128_gcm_sha256.data());
  SSL_SESSION* session = SSL_SESSION_new();
  if (session != nullptr && cipher != nullptr &&
      SSL_SESSION_set1_master_key(session, key.secret.data(), key.secret.size()) == 1 &&
      SSL_SESSION_set_cipher(session, cipher) == 1 &&
      SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1) {
    return session;
  }
  SSL_SESSION_free(session);
  return nullptr;
}

TlsSession& owner_of(SSL* ssl) { return *static_cast<TlsSession*>(SSL_get_ex_data(ssl, 0)); }

}  // namespace

TlsContext::TlsContext(std::vector<Key> keys)
    : keys_(std::move(keys)), context_(SSL_CTX_new(TLS_method()), SSL_CTX_free) {
  SSL_CTX* context = native();
  if (context == nullptr || SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) != 1 ||
      SSL_CTX_set_ciphersuites(context, cipher_suites) != 1 ||
      SSL_CTX_set_num_tickets(context, 0) != 1) {
    throw Error("OpenSSL could not set up TLS 1.3. Check its version and configuration.");
  }
  // Without tickets and a cache, a resumed session can only be one with a key from the file.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  SSL_CTX_clear_options(context, SSL_OP_ALLOW_NO_DHE_KEX | SSL_OP_ENABLE_MIDDLEBOX_COMPAT);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
}

const Key* TlsContext::find(const KeyIdentity& identity) const {
  const auto found = std::ranges::find(keys_, identity, &Key::identity);
  return found == keys_.end() ? nullptr : &*found;
}

TlsSession::TlsSession(const TlsContext& context, Role role)
    : context_(context), ssl_(SSL_new(context.native()), SSL_free) {
  SSL* ssl = ssl_.get();
  if (ssl == nullptr) throw std::bad_alloc();
  BIO* bio = BIO_new(bio_method());
  if (bio == nullptr) throw std::bad_alloc();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl, bio, bio);
  if (SSL_set_ex_data(ssl, 0, this) != 1) throw std::bad_alloc();
  if (role == Role::server) {
    SSL_set_psk_find_session_callback(ssl, find_key);
    SSL_set_accept_state(ssl);
  } else {
    SSL_set_psk_use_session_callback(ssl, use_key);
    SSL_set_verify(ssl, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 0; });
    SSL_set_connect_state(ssl);
  }
}

// OpenSSL's memory BIO would copy and clear every byte once more.
const BIO_METHOD* TlsSession::bio_method() {
  static const BIO_METHOD* const shared = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "bruit session");
    if (method == nullptr) throw std::bad_alloc();
    BIO_meth_set_read_ex(method, read_input);
    BIO_meth_set_write_ex(method, write_output);
    BIO_meth_set_ctrl(
        method, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return method;
  }();
  return shared;
}

int TlsSession::read_input(BIO* bio, char* bytes, std::size_t size, std::size_t* count) {
  std::string_view& input = static_cast<TlsSession*>(BIO_get_data(bio))->input_;
  BIO_clear_retry_flags(bio);
  if (input.empty()) BIO_set_retry_read(bio);
  *count = input.copy(bytes, size);
  input.remove_prefix(*count);
  return *count > 0 ? 1 : 0;
}

int TlsSession::write_output(BIO* bio, const char* bytes, std::size_t size, std::size_t* count) {
  static_cast<TlsSession*>(BIO_get_data(bio))->output_.append(bytes, size);
  *count = size;
  return 1;
}

int TlsSession::use_key(SSL* ssl, const EVP_MD* /*digest*/, const unsigned char** identity,
                        std::size_t* size, SSL_SESSION** session) {
  TlsSession& self = owner_of(ssl);
  const Key& key = self.context_.dialling_key();
  *identity = self.key_.emplace(key.identity).data();
  *size = key.identity.size();
  *session = session_of(ssl, key);
  return *session != nullptr ? 1 : 0;
}

// Without a session the handshake goes on, and fails because the server has no certificate.
int TlsSession::find_key(SSL* ssl, const unsigned char* identity, std::size_t size,
                         SSL_SESSION** session) {
  *session = nullptr;
  KeyIdentity wanted{};
  if (size != wanted.size()) return 1;
  std::copy_n(identity, size, wanted.begin());
  TlsSession& self = owner_of(ssl);
  const Key* key = self.context_.find(wanted);
  if (key == nullptr) return 1;
  self.key_ = wanted;
  *session = session_of(ssl, *key);
  return *session != nullptr ? 1 : 0;
}

// Returns whether the call that returned `result` only needs more input.
bool TlsSession::is_waiting(int result) {
  input_ = {};
  if (SSL_get_error(ssl_.get(), result) == SSL_ERROR_WANT_READ) return true;
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  error_ = reason != nullptr ? reason : "the peer ended the session";
  ERR_clear_error();
  return false;
}

bool TlsSession::receive(std::string_view bytes, std::string& plain) {
  SSL* ssl = ssl_.get();
  ERR_clear_error();
  input_ = bytes;
  if (!is_established_) {
    const int result = SSL_do_handshake(ssl);
    if (result != 1) return is_waiting(result);
    is_established_ = key_.has_value() && SSL_session_reused(ssl) == 1;
    if (!is_established_) {
      input_ = {};
      error_ = "the handshake did not use the key";
      return false;
    }
  }
  // A further call without input would cost a third as much as a small record.
  for (int result = 1; !input_.empty() || SSL_has_pending(ssl) == 1;) {
    // A connection with only small records keeps a small buffer.
    constexpr std::size_t room_min = 1024;
    const std::size_t before = plain.size();
    const std::size_t room = std::clamp<std::size_t>(std::max(input_.size(), before), room_min,
                                                     SSL3_RT_MAX_PLAIN_LENGTH);
    plain.resize_and_overwrite(before + room, [&](char* text, std::size_t) {
      std::size_t size = 0;
      result = SSL_read_ex(ssl, text + before, room, &size);
      return result == 1 ? before + size : before;
    });
    if (result != 1) return is_waiting(0);
  }
  return true;
}

bool TlsSession::send(std::string head, std::string_view plain) {
  // OpenSSL copies each record to a few bytes after the start of a page. That is slow for a source
  // at the start of a page (see core/value.cpp), where a large buffer and all its records begin.
  if (plain.size() >= SSL3_RT_MAX_PLAIN_LENGTH) {
    constexpr std::size_t shift = 128;
    head += plain.substr(0, shift);
    plain.remove_prefix(shift);
  }
  constexpr std::size_t record_overhead = 22;
  const std::size_t records = plain.size() / SSL3_RT_MAX_PLAIN_LENGTH + 2;
  output_.reserve(output_.size() + head.size() + plain.size() + records * record_overhead);
  ERR_clear_error();
  const auto write = [this](std::string_view bytes) {
    std::size_t size = 0;
    return bytes.empty() || SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &size) == 1;
  };
  return write(head) && write(plain);
}

void TlsSession::take_output(std::string& bytes) {
  if (bytes.empty()) return bytes.swap(output_);
  bytes += output_;
  output_.clear();
}

}  // namespace bruit::mesh::detail
