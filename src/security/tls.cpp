#include "security/tls.h"

#include "security/x509_tools.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>

#include "common/assert.h"

namespace aerolith {

namespace {

Error tls_error(std::string what) {
    char reason[256] = "unknown reason";
    if (unsigned long code = ERR_get_error()) ERR_error_string_n(code, reason, sizeof(reason));
    ERR_clear_error();
    return Error(SqlState::kConfigFileError, std::move(what)).detail(reason);
}

/// Hashes the certificate with the algorithm of its signature, using SHA-256 instead of MD5 or SHA-1 (RFC 5929, section
/// 4.1).
std::string end_point_hash(X509* certificate) {
    int digest_id = NID_undef;
    X509_get_signature_info(certificate, &digest_id, nullptr, nullptr, nullptr);
    const EVP_MD* digest = EVP_get_digestbynid(digest_id);
    if (!digest || digest_id == NID_md5 || digest_id == NID_sha1) digest = EVP_sha256();
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    if (X509_digest(certificate, digest, hash, &size) != 1) return "";
    return {reinterpret_cast<char*>(hash), size};
}

/// Returns the value of attribute `id`, or an empty string unless `name` contains it exactly once.
std::string name_entry(X509_NAME* name, int id) {
    int at = X509_NAME_get_index_by_NID(name, id, -1);
    if (at < 0 || X509_NAME_get_index_by_NID(name, id, at) >= 0) return "";
    ASN1_STRING* value = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at));
    return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
            static_cast<std::size_t>(ASN1_STRING_length(value))};
}

Status verify_peers(SSL_CTX* context, const std::string& authority_file) {
    if (SSL_CTX_load_verify_file(context, authority_file.c_str()) != 1) {
        return tls_error(
            fmt::format("could not load root certificate file \"{}\"", authority_file));
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
    return {};
}

int select_protocol(SSL* ssl, const unsigned char** selected, unsigned char* selected_size,
                    const unsigned char* offered, unsigned offered_size, void*) {
    const auto* expected = static_cast<const char*>(SSL_get_app_data(ssl));
    if (!expected) return SSL_TLSEXT_ERR_NOACK;
    // OpenSSL has checked that the list consists of names that are prefixed with their lengths.
    for (unsigned at = 0; at < offered_size; at += 1u + offered[at]) {
        *selected = offered + at + 1;
        *selected_size = offered[at];
        if (std::string_view(reinterpret_cast<const char*>(*selected), *selected_size) == expected)
            return SSL_TLSEXT_ERR_OK;
    }
    return SSL_TLSEXT_ERR_ALERT_FATAL;
}

}  // namespace

TlsContext::~TlsContext() {
    SSL_CTX_free(context_);
}

Result<std::shared_ptr<TlsContext>> TlsContext::create(const std::string& certificate_file,
                                                       const std::string& key_file,
                                                       const std::string& key_pem) {
    SSL_CTX* context = SSL_CTX_new(TLS_method());
    ASSERT(context != nullptr);
    std::shared_ptr<TlsContext> loaded(new TlsContext(context));
    SSL_CTX_set_options(
        context, SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_NO_TICKET);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    // Free the buffers of idle connections, and allow a write to be retried from a buffer that has moved.
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                  SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    if (SSL_CTX_use_certificate_chain_file(context, certificate_file.c_str()) != 1) {
        return tls_error(
            fmt::format("could not load server certificate file \"{}\"", certificate_file));
    }
    const OpensslKey given(key_pem.empty() ? nullptr
                                           : PEM_read_bio_PrivateKey(memory_of(key_pem).get(),
                                                                     nullptr, nullptr, nullptr));
    if ((given ? SSL_CTX_use_PrivateKey(context, given.get())
               : SSL_CTX_use_PrivateKey_file(context, key_file.c_str(), SSL_FILETYPE_PEM)) != 1) {
        return tls_error(fmt::format("could not load private key file \"{}\"", key_file));
    }
    if (SSL_CTX_check_private_key(context) != 1) {
        return tls_error(fmt::format("private key \"{}\" does not match certificate \"{}\"",
                                     key_file, certificate_file));
    }
    return loaded;
}

Result<std::shared_ptr<TlsContext>> TlsContext::load(const std::string& certificate_file,
                                                     const std::string& key_file,
                                                     const std::string& authority_file) {
    std::shared_ptr<TlsContext> loaded = TRY(create(certificate_file, key_file));
    SSL_CTX_set_min_proto_version(loaded->context_, TLS1_2_VERSION);
    SSL_CTX_set_alpn_select_cb(loaded->context_, select_protocol, nullptr);
    if (!authority_file.empty()) TRY(verify_peers(loaded->context_, authority_file));
    loaded->channel_binding_ = end_point_hash(SSL_CTX_get0_certificate(loaded->context_));
    return loaded;
}

Result<std::shared_ptr<TlsContext>> TlsContext::load_mutual(const std::string& authority_file,
                                                            const std::string& certificate_file,
                                                            const std::string& key_file,
                                                            const std::string& key_pem) {
    std::shared_ptr<TlsContext> loaded = TRY(create(certificate_file, key_file, key_pem));
    SSL_CTX_set_min_proto_version(loaded->context_, TLS1_3_VERSION);
    SSL_CTX_set_num_tickets(loaded->context_, 0);
    // Node connections are few and busy, and read until has_buffered_input() is false.
    SSL_CTX_clear_mode(loaded->context_, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_read_ahead(loaded->context_, 1);
    TRY(verify_peers(loaded->context_, authority_file));
    return loaded;
}

Result<std::shared_ptr<TlsContext>> TlsContext::unverified(TlsSide side) {
    const CertificatePair pair = TRY(make_self_signed_certificate({"new node", {}}));
    const OpensslCertificate certificate(
        PEM_read_bio_X509(memory_of(pair.certificate_pem).get(), nullptr, nullptr, nullptr));
    const OpensslKey key(
        PEM_read_bio_PrivateKey(memory_of(pair.key_pem).get(), nullptr, nullptr, nullptr));
    SSL_CTX* context = SSL_CTX_new(TLS_method());
    ASSERT(context != nullptr);
    std::shared_ptr<TlsContext> made(new TlsContext(context));
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    if (side == TlsSide::kServer && (SSL_CTX_use_certificate(context, certificate.get()) != 1 ||
                                     SSL_CTX_use_PrivateKey(context, key.get()) != 1))
        return tls_error("could not load a temporary certificate");
    return made;
}

TlsSession::TlsSession(std::shared_ptr<TlsContext> context, int socket, TlsSide side)
    : context_(std::move(context)), ssl_(SSL_new(context_->context_)) {
    ASSERT(ssl_ != nullptr);
    SSL_set_fd(ssl_, socket);
    if (side == TlsSide::kServer) {
        SSL_set_accept_state(ssl_);
    } else {
        SSL_set_connect_state(ssl_);
    }
}

TlsSession::~TlsSession() {
    SSL_free(ssl_);
}

void TlsSession::expect_protocol(const char* protocol) {
    SSL_set_app_data(ssl_, const_cast<char*>(protocol));
}

bool TlsSession::has_selected_protocol() const {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl_, &name, &size);
    return size > 0;
}

/// Cheaper than ERR_clear_error() alone, which visits every slot of the thread's error queue.
static void clear_tls_errors() {
    if (ERR_peek_error() != 0) ERR_clear_error();
}

IoResult TlsSession::outcome(int returned) {
    if (returned > 0) return {IoStatus::kDone, static_cast<std::size_t>(returned)};
    int reason = SSL_get_error(ssl_, returned);
    if (reason == SSL_ERROR_WANT_READ) return {IoStatus::kWantRead};
    if (reason == SSL_ERROR_WANT_WRITE) return {IoStatus::kWantWrite};
    if (const char* text = ERR_reason_error_string(ERR_peek_error())) failure_ = text;
    ERR_clear_error();
    return {IoStatus::kClosed};
}

IoResult TlsSession::read(std::span<char> into) {
    clear_tls_errors();
    return outcome(
        SSL_read(ssl_, into.data(), static_cast<int>(std::min(into.size(), std::size_t{1} << 20))));
}

IoResult TlsSession::write(std::string_view bytes) {
    clear_tls_errors();
    return outcome(SSL_write(ssl_, bytes.data(),
                             static_cast<int>(std::min(bytes.size(), std::size_t{1} << 20))));
}

bool TlsSession::has_buffered_input() const {
    return SSL_has_pending(ssl_) == 1;
}

void TlsSession::shut_down() {
    ERR_clear_error();
    SSL_shutdown(ssl_);
    ERR_clear_error();
}

bool TlsSession::handshake_done() const {
    return SSL_is_init_finished(ssl_) == 1;
}

bool TlsSession::is_peer_verified() const {
    return SSL_get0_peer_certificate(ssl_) && SSL_get_verify_result(ssl_) == X509_V_OK;
}

TlsSubject TlsSession::peer() const {
    if (!is_peer_verified()) return {};
    X509* certificate = SSL_get0_peer_certificate(ssl_);
    X509_NAME* name = X509_get_subject_name(certificate);
    TlsSubject subject{
        name_entry(name, NID_commonName), name_entry(name, NID_organizationName), {}};
    PublicKey key;
    std::size_t size = key.size();
    EVP_PKEY* shown = X509_get0_pubkey(certificate);
    if (EVP_PKEY_get_id(shown) == EVP_PKEY_ED25519 &&
        EVP_PKEY_get_raw_public_key(shown, key.data(), &size) == 1)
        subject.public_key = key;
    if (subject.public_key) {
        Result<std::string> pem = certificate_pem(certificate);
        if (pem.ok()) subject.certificate_pem = std::move(pem).value();
    }
    return subject;
}

std::string TlsSession::peer_distinguished_name() const {
    const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), BIO_free);
    const X509_NAME* name = X509_get_subject_name(SSL_get0_peer_certificate(ssl_));
    if (!out || X509_NAME_print_ex(out.get(), name, 0, XN_FLAG_RFC2253) <= 0) return "";
    char* text = nullptr;
    const long size = BIO_get_mem_data(out.get(), &text);
    return {text, static_cast<std::size_t>(size)};
}

std::string TlsSession::exported_binding() const {
    constexpr std::string_view kLabel = "EXPORTER-Channel-Binding";
    std::string binding(kTlsBindingBytes, '\0');
    ASSERT(SSL_export_keying_material(ssl_, reinterpret_cast<unsigned char*>(binding.data()),
                                      binding.size(), kLabel.data(), kLabel.size(), nullptr, 0,
                                      0) == 1);
    return binding;
}

std::string TlsSession::version() const {
    return SSL_get_version(ssl_);
}
std::string TlsSession::cipher() const {
    return SSL_get_cipher_name(ssl_);
}
int TlsSession::bits() const {
    return SSL_get_cipher_bits(ssl_, nullptr);
}

}  // namespace aerolith
