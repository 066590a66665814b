#pragma once

#include <optional>

#include "executor/counts/transaction_counts.h"
#include "parser/parser.h"
#include "session/backend/session_settings.h"

namespace aerolith {

/// What a session adds to the node's statistics, and what it sees of the cluster's.
class SessionStatistics {
  public:
    SessionStatistics(BackendProcess& process, SessionSettings& settings, TempSpace& temp)
        : process_(process), settings_(settings), temp_(temp) {}

    TransactionCounts& counts() { return counts_; }
    /// Waits for other nodes when tables were analyzed or truncated.
    void end_transaction(bool committed);

    void begin_statement(const StatementShape& shape);
    /// It has succeeded. `sql`: what it was parsed from.
    void end_statement(const RawStatement& raw, std::string_view sql, StatementTable::Run run);
    /// A Query or an Execute, with its commit; however it has ended.
    void end_request(std::int64_t nanos);
    void count_error(const Diagnostic& error);

    /// Of all nodes; the same until the transaction ends, as stats_fetch_consistency has it.
    Counts seen(const CountedObject& object);
    void forget_seen() { seen_.reset(); }
    /// At all nodes; without a relation, of the session's database and all in it.
    void reset(Oid relation);

  private:
    BackendProcess& process_;
    SessionSettings& settings_;
    TempSpace& temp_;
    TransactionCounts counts_{process_.node.counts, process_.database};
    std::int64_t active_nanos_ = 0;  // that the node has not been told of
    std::optional<CountsByObject> seen_;
};

}  // namespace aerolith
