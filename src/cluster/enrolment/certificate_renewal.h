#pragma once

#include "cluster/enrolment/enrolment_host.h"

namespace aerolith {

/// Keeps the node's certificate valid. If the cluster holds the CA's key, the node certifies its own key again, and so
/// needs no other node, however long it was stopped. Otherwise it loads the certificate that its operator has renewed.
/// The node's key never changes. Not thread-safe.
class CertificateRenewal {
  public:
    explicit CertificateRenewal(const EnrolmentHost& host) : host_(host) {}

    /// Renews or reloads the certificate if necessary. Logs each problem once a day. Call periodically.
    void run();

  private:
    Status renew();

    const EnrolmentHost& host_;
    std::string loaded_;  // the certificate in use
    std::int64_t valid_from_ = 0, valid_until_ = 0;
    std::string reported_;
    Deadline report_again_;
};

}  // namespace aerolith
