#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "common/error.h"
#include "wire/backend.h"
#include "wire/wire_server.h"

namespace aerolith {

class HbaRules;
class TlsContext;

/// State shared by all connections of a server. It is immutable except for the atomics, the pg_hba.conf rules and the
/// TLS context. A reload replaces the last two.
struct WireShared {
    WireShared(WireOptions options, WireBackend& backend)
        : options(std::move(options)), backend(backend) {}

    WireOptions options;
    WireBackend& backend;
    /// Secret from which fake SCRAM verifiers for unknown roles are derived.
    std::string mock_secret;
    std::atomic<int> connections{0};
    std::atomic<int> sessions{0};  // connections that have logged in
    std::atomic<int> replication_sessions{0};
    std::atomic<bool> draining{false};  // see WireServer::set_draining()
    std::atomic<bool> stopping{false};

    std::shared_ptr<const HbaRules> rules() const {
        std::lock_guard lock(mutex_);
        return rules_;
    }
    void set_rules(std::shared_ptr<const HbaRules> rules) {
        std::lock_guard lock(mutex_);
        rules_ = std::move(rules);
    }

    /// Returns the current TLS context, or nullptr if TLS is off. Existing connections keep the context that they
    /// started with.
    std::shared_ptr<TlsContext> tls() const {
        std::lock_guard lock(mutex_);
        return tls_;
    }
    void set_tls(std::shared_ptr<TlsContext> tls) {
        std::lock_guard lock(mutex_);
        tls_ = std::move(tls);
    }

    void log(Severity severity, const std::string& text) const {
        if (options.log) options.log(severity, text);
    }

  private:
    mutable std::mutex mutex_;
    std::shared_ptr<const HbaRules> rules_;
    std::shared_ptr<TlsContext> tls_;
};

}  // namespace aerolith
