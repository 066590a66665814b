#pragma once

#include <optional>

#include "executor/counts/transaction_counts.h"
#include "parser/parser.h"
#include "session/backend/session_settings.h"

namespace aerolith {

/// Adds a session's activity to the node's statistics, and caches the session's view of the cluster-wide statistics.
class SessionStatistics {
  public:
    SessionStatistics(BackendProcess& process, SessionSettings& settings, TempSpace& temp)
        : process_(process), settings_(settings), temp_(temp) {}

    TransactionCounts& counts() { return counts_; }
    /// Adds the transaction's counters to the node's statistics. Waits for the other nodes if tables were analyzed or
    /// truncated.
    void end_transaction(bool committed);

    void begin_statement(const StatementShape& shape);
    /// Records a successful statement in pg_stat_statements. `sql` is the text from which `raw` was parsed.
    void end_statement(const RawStatement& raw, std::string_view sql, StatementTable::Run run);
    /// Records the duration of a Query or Execute message, including its commit, whether or not it succeeded.
    void end_request(std::int64_t nanos);
    void count_error(const Diagnostic& error);

    /// Returns the counters of `object`, summed over all nodes. They are cached until the transaction ends, unless
    /// stats_fetch_consistency is none.
    Counts seen(const CountedObject& object);
    void clear_cached_counts() { seen_.reset(); }
    /// Resets the counters of `relation` on all nodes. With kInvalidOid, resets those of the session's database and all
    /// its relations.
    void reset(Oid relation);

  private:
    BackendProcess& process_;
    SessionSettings& settings_;
    TempSpace& temp_;
    TransactionCounts counts_{process_.node.counts, process_.database};
    std::int64_t active_nanos_ = 0;  // not yet added to the node's counters
    std::optional<CountsByObject> seen_;
};

}  // namespace aerolith
