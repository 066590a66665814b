#pragma once

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>
#include <string>

#include "common/result.h"
#include "security/certificate.h"

namespace aerolith {

// OpenSSL helpers for generating certificates. Internal to src/security.

template <auto release>
struct OpensslRelease {
    template <class T>
    void operator()(T* object) const {
        release(object);
    }
};
using OpensslKey = std::unique_ptr<EVP_PKEY, OpensslRelease<EVP_PKEY_free>>;
using OpensslCertificate = std::unique_ptr<X509, OpensslRelease<X509_free>>;
using OpensslMemory = std::unique_ptr<BIO, OpensslRelease<BIO_free_all>>;

/// Returns a stream that reads `text`, which must outlive it.
OpensslMemory memory_of(const std::string& text);
/// Returns the text that was written to a memory stream.
std::string memory_content(BIO* memory);

/// Returns the generic error for an OpenSSL failure during certificate generation.
Error certificate_failed();

/// Sets the certificate's version, a random serial number, the public key and a validity period of `days` days. Returns
/// false on failure.
bool begin_certificate(X509* certificate, EVP_PKEY* key, int days);
bool add_name_entry(X509_NAME* name, const char* field, const std::string& value);
bool add_extension(X509* certificate, X509* issuer, int id, const std::string& value);

std::string fingerprint_of(X509* certificate);
Result<std::string> certificate_pem(X509* certificate);
Result<std::string> key_pem(EVP_PKEY* key);
Result<CertificatePair> pem_pair(X509* certificate, EVP_PKEY* key);

/// Durably creates the file `path` with permissions `mode` and writes `text` to it. Fails if the file already exists.
Status write_new_file(const std::string& path, const std::string& text, int mode);

}  // namespace aerolith
