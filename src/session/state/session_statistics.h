#pragma once

#include <optional>

#include "executor/counts/prepared_counts.h"
#include "executor/counts/transaction_counts.h"
#include "parser/parser.h"
#include "runtime/clock.h"
#include "session/state/session_settings.h"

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
    /// Sets the table counters of a prepared transaction aside until it ends. Call before end_transaction().
    void prepare_transaction(PreparedCounts::Key key);

    void begin_statement(const StatementShape& shape);
    /// Records a successful statement in pg_stat_statements. `sql` is the text from which `raw` was parsed.
    void end_statement(const RawStatement& raw, std::string_view sql, StatementTable::Run run);
    /// Records a successful execution in the history of plans, as `weight` executions. end_statement() calls this.
    void count_plan(const RawStatement& raw, std::string_view sql, const StatementTable::Run& run,
                    double weight = 1);
    /// Records the duration of a Query or Execute message, including its commit, whether or not it succeeded.
    void end_request(std::int64_t nanos);
    void count_error(const Diagnostic& error);

    /// The clock and the counters at the start of a function call.
    struct CallStart {
        Oid function = kInvalidOid;  // invalid if the call is not tracked
        std::int64_t clock = 0, total_nanos = 0, all_self_nanos = 0;
    };
    /// Starts timing a call, if track_functions covers the function's language.
    CallStart begin_call(Oid function, bool is_procedural) const {
        const HotSettings& hot = settings_.hot();
        if (!(is_procedural ? hot.counts_plpgsql_calls : hot.counts_sql_calls)) return {};
        return {function, system_clock().monotonic_nanos(),
                counts_.calls(function)[Count::kTotalNanos], all_self_nanos_};
    }
    /// Records a successful call in pg_stat_user_functions.
    /// REQUIRES: the call is tracked.
    void end_call(const CallStart& start);

    /// Returns the counters of `object`, summed over all nodes. They are cached until the transaction ends, unless
    /// stats_fetch_consistency is none.
    Counts seen(const CountedObject& object) { return entry(object).value_or(Counts()); }
    /// Returns whether any node has counters for `object`, with the same caching as seen().
    bool has_entry(const CountedObject& object) { return entry(object).has_value(); }
    void clear_cached_counts() {
        seen_.reset();
        accessed_.clear();
    }
    /// Returns when the cached counters were read, in microseconds since the Unix epoch, or 0 if none are cached.
    std::int64_t cached_at() const { return seen_ ? seen_at_ : 0; }
    /// Resets the counters of `relation` on all nodes. With kInvalidOid, resets those of the session's database and all
    /// its relations.
    void reset(Oid relation);

  private:
    const std::optional<Counts>& entry(const CountedObject& object);

    BackendProcess& process_;
    SessionSettings& settings_;
    TempSpace& temp_;
    TransactionCounts counts_{process_.node.counts, process_.database};
    std::int64_t active_nanos_ = 0;  // not yet added to the node's counters
    // All counters. They outlive the statement only if stats_fetch_consistency is snapshot.
    std::optional<CountsByObject> seen_;
    // The counters of each object as of its first access; nullopt if it had none.
    std::map<CountedObject, std::optional<Counts>> accessed_;
    std::int64_t seen_at_ = 0;
    std::int64_t all_self_nanos_ = 0;  // of all tracked calls in this session
};

}  // namespace aerolith
