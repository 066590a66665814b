#pragma once

#include <map>
#include <vector>

#include "catalog/catalog.h"
#include "features/audit/audit_record.h"
#include "security/digest.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;

/// The audit settings in effect for a session.
struct AuditSettings {
    AuditClasses classes;
    std::string role;  ///< the role whose privileges choose the audited relations
    bool logs_catalog = true, logs_statement = true;

    bool is_on() const { return !classes.empty() || !role.empty(); }
};

/// Writes a session's audit records. A record is durable before the action that it describes begins, so it survives a
/// rollback or crash. audit_access.h and audit_utility.h decide which records a statement needs.
class SessionAudit {
  public:
    explicit SessionAudit(SessionContext& session, SessionTransaction& transaction)
        : session_(session), transaction_(transaction) {}

    /// Starts auditing a client's session, once its settings are loaded, and records the login.
    Status start();
    /// Starts auditing the session of a job. The whole session counts as one statement.
    Status start_job();
    /// Returns false if the session has nothing to record. Callers on hot paths check this first.
    bool is_on() const { return is_on_; }
    /// Returns the settings. A change takes effect here, after it has been recorded.
    Result<const AuditSettings*> settings();
    /// Must be called when an audit setting of the session may have changed.
    void invalidate_settings();
    /// Returns the session's catalog, or outside a transaction the newest.
    Result<CatalogPtr> catalog();

    /// Begins a statement of the client.
    void begin_statement(std::string_view text);
    /// Adds the session's identity and statement to `record`, and hides the constants of its nested statement.
    Status describe(AuditRecord& record);
    /// Describes and commits records. Omits those that the client's current statement has already written, for example
    /// in a row trigger. Calls note_change() for those of class WRITE.
    Status write(std::vector<AuditRecord> records);
    /// Records `failure` if it is a denial (42501) that has no record yet. `about` may name the command and the object.
    void write_denial(const Error& failure, AuditRecord about = {});

    /// Returns a new value for AuditRecord::change.
    std::uint64_t new_change();
    /// Makes the commit of the current transaction or savepoint mark `change` as committed.
    void note_change(std::uint64_t change);
    /// Ends the savepoints from `position` on.
    void end_savepoint(std::size_t position, bool keeps);
    /// Adds the noted changes to the transaction, which is about to commit or prepare.
    Status before_commit() { return changes_.empty() ? Status() : append_changes(); }
    void end_transaction() { changes_.clear(); }

  private:
    struct Change {
        std::uint64_t id = 0;
        std::size_t savepoint_depth = 0;
    };
    struct Written {
        std::uint64_t change = 0;
        std::size_t index = SIZE_MAX;  // in `changes_`, unless it has been removed since
    };

    Status load_settings();
    Status commit(std::span<const AuditRecord> records);
    Status commit_durably(std::span<const AuditRecord> records);
    Status append_changes();

    SessionContext& session_;
    SessionTransaction& transaction_;
    bool is_started_ = false, is_on_ = false, is_stale_ = false, is_job_ = false;
    AuditSettings settings_;
    std::map<std::string_view, std::string> values_;  // from which `settings_` was made
    std::string statement_;
    bool has_constants_ = false;     // whether `statement_` is still the client's text
    bool has_seen_escapes_ = false;  // whether standard_conforming_strings has ever been off
    std::string last_denial_;
    std::map<Digest, Written> written_;
    std::vector<Change> changes_;
    std::uint64_t last_change_ = 0;
};

}  // namespace aerolith
