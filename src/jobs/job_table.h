#pragma once

#include <functional>
#include <optional>

#include "runtime/jobs.h"
#include "txn/transaction_manager.h"

// Rows of the system, which all nodes have; they are in no backup. On disk: never change.
//
//   index 6: number (u64 BE) -> 1 StoredJob
namespace aerolith {

/// Who has begun a job, and how: the session that goes on with it is like that one.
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

struct StoredJob {
    JobRecord record;
    JobOrigin origin;
    std::uint64_t node = 0;  ///< that runs it, or is to
    /// Grows whenever somebody else is to run it: who has an older one commits nothing.
    std::uint32_t claim = 0;
    std::uint32_t idle_claims = 0;  ///< since the last checkpoint
    Oid table = kInvalidOid;        ///< that it works on; a copy of its rows has to stay
    std::string task;               ///< what is to be done; of its kind's making, as is the next
    std::string progress;           ///< at the last checkpoint; empty: there was none

    void fields(auto& archive) {
        archive(record, origin, node, claim, idle_claims, table, task, progress);
    }
};

/// Thread-safe.
class JobTable {
  public:
    explicit JobTable(TransactionManager& transactions) : transactions_(transactions) {}

    /// As this node has them, the oldest first. Asks nobody.
    Result<std::vector<StoredJob>> list() const;

    /// Gets the newest there is of the job, or nothing, and leaves what there is to be. It may be called again.
    using Change = std::function<Status(std::optional<StoredJob>& job)>;
    /// In a transaction of its own; `cancel` ends its waits.
    Status change(std::uint64_t number, const Change& change, CancelToken* cancel = nullptr) const;
    static Status change(Transaction& transaction, std::uint64_t number, const Change& change);
    /// Nobody changes it until the transaction ends.
    static Result<std::optional<StoredJob>> hold(Transaction& transaction, std::uint64_t number,
                                                 RowLockMode mode = RowLockMode::kShare);

  private:
    TransactionManager& transactions_;
};

}  // namespace aerolith
