#pragma once

#include <functional>
#include <optional>

#include "runtime/jobs.h"
#include "txn/transaction_manager.h"

// Jobs are stored as system rows, replicated to every node and excluded from backups. On-disk format; do not change:
//   system index 6: key = job number(u64, big endian), value = format version 1, then the fields of a StoredJob
namespace aerolith {

inline constexpr std::uint32_t kJobIndex = 6;

/// The database, roles, settings and statement of the session that started a job. A session that resumes the job is set
/// up with the same values.
struct JobOrigin {
    struct Setting {
        std::string name, value;
        void fields(auto& archive) { archive(name, value); }
    };

    Oid database = kInvalidOid;
    Oid session_role = kInvalidOid, role = kInvalidOid;
    std::vector<Setting> settings = {};
    std::string statement = {};

    void fields(auto& archive) { archive(database, session_role, role, settings, statement); }
};

/// The persistent state of a job: one row of the job table.
struct StoredJob {
    JobRecord record;
    JobOrigin origin;
    std::uint64_t node = 0;  ///< the node that runs the job or is assigned to run it
    /// A fencing token, incremented whenever the job is handed to a new runner. A runner with an older value cannot
    /// commit.
    std::uint32_t claim = 0;
    std::uint32_t idle_claims = 0;  ///< times that the job was taken over since its last checkpoint
    /// The table that the job works on, if any. The job's working copy of the table's rows must be kept.
    Oid table = kInvalidOid;
    /// Serialized description of the work. The encoding depends on the job's kind.
    std::string task;
    /// Serialized state at the last checkpoint; empty if there was none. The encoding depends on the job's kind.
    std::string progress;

    void fields(auto& archive) {
        archive(record, origin, node, claim, idle_claims, table, task, progress);
    }
};

/// Decodes a row of the job table. Fails with XX001.
Result<StoredJob> decode_stored_job(std::string_view row);

/// Reads and updates the stored jobs. Thread-safe.
class JobTable {
  public:
    explicit JobTable(TransactionManager& transactions) : transactions_(transactions) {}

    /// Returns all jobs, oldest first, from this node's local copy. Contacts no other node, so the result may be stale.
    Result<std::vector<StoredJob>> list() const;

    /// An update callback. Receives the latest version of the job (nullopt if it does not exist) and modifies it in
    /// place; leaving nullopt deletes the job. It is called again if the transaction is retried.
    using Change = std::function<Status(std::optional<StoredJob>& job)>;
    /// Applies `change` to job `number` in a new transaction and commits it, with a limited number of retries on
    /// serialization failures. `cancel` interrupts waits.
    Status change(std::uint64_t number, const Change& change, CancelToken* cancel = nullptr) const;
    /// Applies `change` to job `number` within `transaction`, after locking the job's row FOR UPDATE.
    static Status change(Transaction& transaction, std::uint64_t number, const Change& change);
    /// Locks the job's row until the transaction ends and returns its latest version, or nullopt if there is no such
    /// job.
    static Result<std::optional<StoredJob>> hold(Transaction& transaction, std::uint64_t number,
                                                 RowLockMode mode = RowLockMode::kShare);

  private:
    TransactionManager& transactions_;
};

}  // namespace aerolith
