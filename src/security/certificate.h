#pragma once

#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Parameters of a self-signed server certificate. `days` is the validity period.
struct CertificateRequest {
    std::string common_name = "localhost";
    /// The DNS names and IP addresses for which the certificate is valid (subject alternative names).
    std::vector<std::string> names = {"localhost", "127.0.0.1", "::1"};
    int days = 825;
};

/// A certificate and its private key, both in PEM format.
struct CertificatePair {
    std::string certificate_pem;
    std::string key_pem;
    /// The certificate's SHA-256 fingerprint, formatted as "AB:CD:...".
    std::string fingerprint;
};

/// Generates a P-256 key and a self-signed certificate for it.
Result<CertificatePair> make_self_signed_certificate(const CertificateRequest& request);

/// Writes the certificate and the key to new files, the key with mode 0600. Fails if either file already exists.
Status write_certificate(const CertificatePair& pair, const std::string& certificate_file,
                         const std::string& key_file);

}  // namespace aerolith
