#include "security/cluster_certificate.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <ctime>

#include "security/x509_tools.h"

namespace aerolith {

namespace {

OpensslKey new_node_key() {
    return OpensslKey(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"));
}

Result<OpensslCertificate> read_certificate(const std::string& pem) {
    OpensslCertificate certificate(
        PEM_read_bio_X509(memory_of(pem).get(), nullptr, nullptr, nullptr));
    if (!certificate)
        return Error(SqlState::kConfigFileError,
                     "could not parse certificate: not a valid PEM certificate");
    return certificate;
}

Result<OpensslKey> read_key(const std::string& pem) {
    OpensslKey key(PEM_read_bio_PrivateKey(memory_of(pem).get(), nullptr, nullptr, nullptr));
    if (!key)
        return Error(SqlState::kConfigFileError,
                     "could not parse private key: not a valid PEM private key");
    return key;
}

std::string entry_of(X509_NAME* name, int id) {
    char text[256];
    int size = X509_NAME_get_text_by_NID(name, id, text, sizeof(text));
    return size > 0 ? std::string(text, static_cast<std::size_t>(size)) : "";
}

std::int64_t unix_seconds_of(const ASN1_TIME* time) {
    std::tm fields{};
    return ASN1_TIME_to_tm(time, &fields) == 1 ? timegm(&fields) : 0;
}

bool fill_authority(X509* certificate, EVP_PKEY* key, const std::string& cluster, int days) {
    X509_NAME* name = X509_get_subject_name(certificate);
    return begin_certificate(certificate, key, days) && add_name_entry(name, "O", cluster) &&
           add_name_entry(name, "CN", "cluster authority") &&
           X509_set_issuer_name(certificate, name) == 1 &&
           add_extension(certificate, certificate, NID_basic_constraints,
                         "critical,CA:TRUE,pathlen:0") &&
           add_extension(certificate, certificate, NID_key_usage, "critical,keyCertSign,cRLSign") &&
           add_extension(certificate, certificate, NID_subject_key_identifier, "hash") &&
           X509_sign(certificate, key, nullptr) > 0;
}

bool fill_node(X509* certificate, EVP_PKEY* key, X509* authority, std::uint64_t node, int days) {
    // A node whose clock runs ahead must not issue a certificate that its peers reject.
    constexpr long kBackdatedSeconds = 30 * 86400;
    const std::string cluster = entry_of(X509_get_subject_name(authority), NID_organizationName);
    X509_NAME* name = X509_get_subject_name(certificate);
    return begin_certificate(certificate, key, days) &&
           X509_gmtime_adj(X509_getm_notBefore(certificate), -kBackdatedSeconds) != nullptr &&
           add_name_entry(name, "O", cluster) &&
           add_name_entry(name, "CN", node_common_name(node)) &&
           X509_set_issuer_name(certificate, X509_get_subject_name(authority)) == 1 &&
           add_extension(certificate, authority, NID_basic_constraints, "critical,CA:FALSE") &&
           add_extension(certificate, authority, NID_key_usage, "critical,digitalSignature") &&
           add_extension(certificate, authority, NID_ext_key_usage, "serverAuth,clientAuth") &&
           add_extension(certificate, authority, NID_authority_key_identifier, "keyid:always") &&
           add_extension(certificate, authority, NID_subject_alt_name,
                         fmt::format("URI:aerolith://{}/node/{}", cluster, node));
}

}  // namespace

Status check_cluster_name(std::string_view cluster) {
    bool fits = !cluster.empty() && cluster.size() <= 63 &&
                std::all_of(cluster.begin(), cluster.end(), [](unsigned char each) {
                    return each < 128 && (std::isalnum(each) || each == '-' || each == '_');
                });
    if (fits) return {};
    return error(SqlState::kInvalidParameterValue, "invalid cluster name \"{}\"", cluster)
        .hint("Use 1 to 63 letters, digits, hyphens and underscores.");
}

std::string node_common_name(std::uint64_t node) {
    return fmt::format("node-{}", node);
}

Result<CertificatePair> make_cluster_authority(const std::string& cluster, int days) {
    TRY(check_cluster_name(cluster));
    OpensslKey key = new_node_key();
    OpensslCertificate certificate(X509_new());
    if (!key || !certificate || !fill_authority(certificate.get(), key.get(), cluster, days))
        return certificate_failed();
    return pem_pair(certificate.get(), key.get());
}

Result<std::string> make_node_key() {
    const OpensslKey key = new_node_key();
    if (!key) return certificate_failed();
    return key_pem(key.get());
}

Result<std::string> certify_node_key(const CertificatePair& authority, std::uint64_t node,
                                     const PublicKey& key, int days) {
    OpensslCertificate issuer = TRY(read_certificate(authority.certificate_pem));
    OpensslKey issuer_key = TRY(read_key(authority.key_pem));
    if (X509_check_private_key(issuer.get(), issuer_key.get()) != 1)
        return Error(SqlState::kConfigFileError,
                     "the cluster CA's private key does not match its certificate");
    const OpensslKey subject(
        EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, key.data(), key.size()));
    OpensslCertificate certificate(X509_new());
    if (!subject || !certificate ||
        !fill_node(certificate.get(), subject.get(), issuer.get(), node, days) ||
        X509_sign(certificate.get(), issuer_key.get(), nullptr) <= 0)
        return certificate_failed();
    return certificate_pem(certificate.get());
}

Result<CertificatePair> make_node_certificate(const CertificatePair& authority, std::uint64_t node,
                                              int days) {
    TRY(cluster_of_authority(authority.certificate_pem));
    std::string key = TRY(make_node_key());
    std::string pem = TRY(certify_node_key(authority, node, TRY(public_key_of(key)), days));
    OpensslCertificate certificate = TRY(read_certificate(pem));
    return CertificatePair{std::move(pem), std::move(key), fingerprint_of(certificate.get())};
}

Result<NodeCertificate> read_node_certificate(const std::string& certificate_pem,
                                              const std::string& authority_pem) {
    OpensslCertificate certificate = TRY(read_certificate(certificate_pem));
    OpensslCertificate authority = TRY(read_certificate(authority_pem));
    if (X509_check_issued(authority.get(), certificate.get()) != X509_V_OK ||
        X509_verify(certificate.get(), X509_get0_pubkey(authority.get())) != 1)
        return Error(SqlState::kInvalidParameterValue,
                     "node certificate was not issued by this cluster's CA");
    X509_NAME* name = X509_get_subject_name(certificate.get());
    NodeCertificate result;
    result.cluster = entry_of(name, NID_organizationName);
    const std::string common_name = entry_of(name, NID_commonName);
    const std::string_view number =
        std::string_view(common_name)
            .substr(std::min(common_name.size(), node_common_name(0).size() - 1));
    std::from_chars(number.data(), number.data() + number.size(), result.node);
    std::size_t size = result.key.size();
    if (result.node == 0 || node_common_name(result.node) != common_name ||
        EVP_PKEY_get_raw_public_key(X509_get0_pubkey(certificate.get()), result.key.data(),
                                    &size) != 1 ||
        size != result.key.size())
        return Error(SqlState::kInvalidParameterValue,
                     "invalid node certificate: expected a common name of the form \"node-N\" and "
                     "an Ed25519 key");
    result.valid_from = unix_seconds_of(X509_get0_notBefore(certificate.get()));
    result.valid_until = unix_seconds_of(X509_get0_notAfter(certificate.get()));
    return result;
}

Result<std::string> cluster_of_authority(const std::string& certificate_pem) {
    OpensslCertificate certificate = TRY(read_certificate(certificate_pem));
    std::string cluster = entry_of(X509_get_subject_name(certificate.get()), NID_organizationName);
    TRY(check_cluster_name(cluster));
    return cluster;
}

}  // namespace aerolith
