#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/result.h"
#include "security/ed25519.h"

typedef struct ssl_st SSL;
typedef struct ssl_ctx_st SSL_CTX;

namespace aerolith {

/// The outcome of a non-blocking read or write. kWantRead and kWantWrite mean that the call must be repeated when the
/// socket is readable or writable.
enum class IoStatus : std::uint8_t { kDone, kWantRead, kWantWrite, kClosed };
struct IoResult {
    IoStatus status = IoStatus::kDone;
    std::size_t bytes = 0;
};

enum class TlsSide : std::uint8_t { kServer, kClient };

/// The size of TlsSession::exported_binding().
inline constexpr std::size_t kTlsBindingBytes = 32;

/// A TLS configuration with a certificate and its private key. Immutable after loading, and shared by all connections.
class TlsContext {
  public:
    /// Creates a context for accepting client connections over TLS 1.2 or 1.3. If `authority_file` is given, clients
    /// may present a certificate, which must then be signed by that CA.
    static Result<std::shared_ptr<TlsContext>> load(const std::string& certificate_file,
                                                    const std::string& key_file,
                                                    const std::string& authority_file = {});
    /// Creates a context for either side of a mutual TLS 1.3 connection. Certificates must be signed by the CA in
    /// `authority_file`. A client may present none, so the server must check TlsSession::peer(). A `key_pem` is used in
    /// place of the content of `key_file`, which may be encrypted.
    static Result<std::shared_ptr<TlsContext>> load_mutual(const std::string& authority_file,
                                                           const std::string& certificate_file,
                                                           const std::string& key_file,
                                                           const std::string& key_pem = {});
    /// Creates a context for one side of a TLS 1.3 connection that verifies no certificate. The application must
    /// authenticate the peer with TlsSession::exported_binding(). A server presents a throwaway certificate.
    static Result<std::shared_ptr<TlsContext>> unverified(TlsSide side);
    ~TlsContext();
    TlsContext(const TlsContext&) = delete;
    TlsContext& operator=(const TlsContext&) = delete;

    /// Returns the tls-server-end-point channel binding data (RFC 5929), a hash of the certificate, for
    /// SCRAM-SHA-256-PLUS. Empty for a context created by load_mutual().
    const std::string& channel_binding() const { return channel_binding_; }

  private:
    friend class TlsSession;
    explicit TlsContext(SSL_CTX* context) : context_(context) {}
    static Result<std::shared_ptr<TlsContext>> create(const std::string& certificate_file,
                                                      const std::string& key_file,
                                                      const std::string& key_pem = {});

    SSL_CTX* context_;
    std::string channel_binding_;
};

/// The identity in a peer's verified certificate.
struct TlsSubject {
    std::string common_name;
    std::string organization;
    std::optional<PublicKey> public_key;  ///< Set only if the key is Ed25519.
    std::string certificate_pem;          ///< Set only if `public_key` is set.
};

/// One side of a TLS connection over a non-blocking socket. The handshake is performed during the first reads. Does not
/// own the socket.
class TlsSession {
  public:
    TlsSession(std::shared_ptr<TlsContext> context, int socket, TlsSide side = TlsSide::kServer);
    ~TlsSession();
    TlsSession(const TlsSession&) = delete;
    TlsSession& operator=(const TlsSession&) = delete;

    /// Makes a server session select `protocol` if the client uses ALPN (RFC 7301), and fail the handshake if the client
    /// offers only others. Without this call ALPN is ignored. `protocol` must outlive the session.
    /// REQUIRES: the context is from TlsContext::load(), and the handshake has not begun.
    void expect_protocol(const char* protocol);
    /// Returns whether ALPN has selected a protocol. REQUIRES: handshake_done().
    bool has_selected_protocol() const;

    IoResult read(std::span<char> into);
    /// Returns whether bytes have been taken from the socket that read() has not returned yet.
    bool has_buffered_input() const;
    /// Writes some of `bytes`. After kWantWrite, the caller must retry with the same bytes, optionally followed by
    /// more.
    IoResult write(std::string_view bytes);
    void shut_down();

    bool handshake_done() const;
    /// Returns true if the peer presented a certificate signed by the context's CA. REQUIRES: handshake_done().
    bool is_peer_verified() const;
    /// Returns the peer's identity, which is empty if the peer has no verified certificate. REQUIRES: handshake_done().
    TlsSubject peer() const;
    /// Returns the subject of the peer's certificate in the form of RFC 2253. REQUIRES: is_peer_verified().
    std::string peer_distinguished_name() const;
    /// Returns the tls-exporter channel binding (RFC 9266): 32 bytes that only the two ends of this connection know.
    /// REQUIRES: handshake_done(), and TLS 1.3.
    std::string exported_binding() const;
    /// Returns OpenSSL's reason for the last kClosed result, or an empty string if the peer simply disconnected.
    const std::string& failure() const { return failure_; }
    /// Returns the negotiated protocol version, such as "TLSv1.3".
    std::string version() const;
    std::string cipher() const;
    /// Returns the key length of the negotiated cipher in bits.
    int bits() const;
    const TlsContext& context() const { return *context_; }

  private:
    IoResult outcome(int returned);

    std::shared_ptr<TlsContext> context_;
    SSL* ssl_;
    std::string failure_;
};

}  // namespace aerolith
