#include "cluster/enrolment/certificate_renewal.h"

#include "cluster/enrolment/join_token.h"
#include "cluster/rpc/tls_peer_network.h"
#include "security/cluster_certificate.h"

namespace aerolith {

void CertificateRenewal::run() {
    const Status renewed = renew();
    if (renewed.ok()) return reported_.clear();
    if (std::exchange(reported_, renewed.error().message()) == reported_ && !report_again_.passed())
        return;
    report_again_ = Deadline::after(std::chrono::hours(24));
    host_.log(Severity::kWarning, "could not renew the node's certificate: " + reported_);
}

Status CertificateRenewal::renew() {
    constexpr std::int64_t kRenewalSeconds = 30 * 86400;
    Disk& disk = host_.runtime.disk;
    const NodeIdentity& identity = host_.identity;
    const RaftNode self = host_.configuration.node;
    const PublicKey key = host_.signatures.own_key();
    if (std::string pem = TRY(disk.read_file(identity.certificate_file())); pem != loaded_) {
        const NodeCertificate read =
            TRY(read_node_certificate(pem, TRY(disk.read_file(identity.authority_file()))));
        if (read.node != self || read.key != key)
            return Error(SqlState::kConfigFileError, "node.crt is for another node or key");
        TRY(host_.network.load_certificate());
        host_.signatures.learn(self, key, pem);
        if (!loaded_.empty()) host_.log(Severity::kLog, "loaded the node's renewed certificate");
        loaded_ = std::move(pem);
        valid_from_ = read.valid_from;
        valid_until_ = read.valid_until;
    }
    const std::int64_t now = host_.runtime.clock.wall_micros() / 1'000'000;
    if (now >= valid_from_ && valid_until_ - now > kRenewalSeconds) return {};
    const std::optional<EnrolmentRecord> record = TRY(read_enrolment(host_.store));
    if (!record)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "it is not valid for the next 30 days, and the cluster does not hold the "
                     "CA's key; run `aerolith cert node --renew`");
    const CertificatePair authority{TRY(disk.read_file(identity.authority_file())),
                                    record->authority_key_pem};
    return disk.replace_file(identity.certificate_file(),
                             TRY(certify_node_key(authority, self, key, kNodeCertificateDays)));
}

}  // namespace aerolith
