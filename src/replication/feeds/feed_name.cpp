#include "replication/feeds/feed_name.h"

#include "replication/feeds/feed_definition.h"
#include "txn/transaction_manager.h"

namespace aerolith {

Result<std::uint64_t> find_changefeed(std::string_view name, Oid database,
                                      const std::function<bool(Oid role)>& may_control,
                                      TransactionManager& transactions, CancelToken& cancel) {
    TRY(transactions.catch_up(cancel));  // the list is this node's copy
    for (const StoredJob& job : TRY(JobTable(transactions).list()))
        if (job.record.kind == kChangefeedJob && job.record.target == name &&
            job.origin.database == database && !job.record.has_ended() &&
            job.record.state != JobState::kCancelling && may_control(job.origin.role))
            return job.record.number;
    return error(SqlState::kUndefinedObject, "changefeed \"{}\" does not exist", name)
        .hint(
            "A name selects a running or paused feed of your roles in this database. Query "
            "aerolith.changefeeds to list the feeds.");
}

}  // namespace aerolith
