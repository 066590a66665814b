#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "catalog/ledger_options.h"
#include "common/result.h"
#include "txn/transaction.h"

namespace aerolith {

/// The class of an audit record. pgaudit.log selects those before kDenial; the others cannot be turned off separately.
enum class AuditClass : std::uint8_t {
    kRead,
    kWrite,
    kFunction,
    kRole,
    kDdl,
    kMisc,
    kMiscSet,
    kLogin,
    kDenial,
    kAudit
};

/// Returns the name in upper case, such as "MISC_SET".
std::string_view audit_class_name(AuditClass kind);

/// A value of pgaudit.log.
class AuditClasses {
  public:
    /// Parses a list such as "all, -misc". Fails with 22023.
    static Result<AuditClasses> parse(std::string_view list);

    bool has(AuditClass kind) const { return bits_ >> static_cast<unsigned>(kind) & 1; }
    bool empty() const { return bits_ == 0; }

  private:
    unsigned bits_ = 0;
};

/// Returns whether a setting, or a stored "name=value", configures auditing.
inline bool is_audit_setting(std::string_view name) {
    return name.starts_with("pgaudit.");
}

/// One event of the audit log (docs/guides/audit.md). Empty strings and zeros are shown as NULL.
struct AuditRecord {
    AuditClass kind = AuditClass::kAudit;
    std::string command = {};
    std::string object_type = {}, object_name = {};
    Oid object = kInvalidOid;
    std::string columns = {};  ///< an array literal
    std::string detail = {}, sqlstate = {};
    std::string statement = {}, nested_statement = {};
    std::string database = {}, login = {}, role = {}, client = {}, application = {};
    std::int32_t process_id = 0;
    /// Identifies a change. The transaction that commits the change lists this number in a LedgerKind::kCommitted entry.
    std::uint64_t change = 0;
    std::string identity = {};  ///< the credential: SYSTEM_USER, or "jwt:" and the subject
};

/// The fields of a record are the columns of aerolith.audit_log after the position.
inline constexpr std::int16_t kAuditFieldCount = 19;
/// The field number of AuditRecord::change, from which the column `committed` is derived.
inline constexpr std::int16_t kAuditChangeField = 18;

/// Adds a record with the current time to a transaction, with which it commits or rolls back.
Status append_audit_record(const AuditRecord& record, Transaction& transaction);
/// Commits the records durably in a transaction of their own. A failover can store them twice. `cancel` may be null.
/// See CommitOptions for `lends_thread`.
Status commit_audit_records(std::span<const AuditRecord> records, Oid database,
                            TransactionManager& transactions, CancelToken* cancel,
                            bool lends_thread);

}  // namespace aerolith
