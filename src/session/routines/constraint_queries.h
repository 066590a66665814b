#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "executor/triggers/row_triggers.h"
#include "portal/portal.h"
#include "session/state/session_constraints.h"

namespace aerolith {

class Concealment;
class RoutineCalls;
class SessionContext;
class SessionTransaction;
class StatementRunner;
struct ReplayState;

/// Implements InternalQueries for a session. Runs the server-generated statements of foreign keys, deferrable keys and
/// triggers, and queues the checks that are deferred until the end of the transaction.
class ConstraintQueries final : public SessionConstraints {
  public:
    ConstraintQueries(SessionContext& session, const SessionTransaction& transaction,
                      const ReplayState& replay, Concealment& concealment, StatementRunner& runner,
                      RoutineCalls& routines);

    const Catalog& catalog() override;
    Result<std::string> describe_key(const IndexColumn& key,
                                     const RelationDescriptor& table) override;
    Result<std::uint64_t> run_as_owner(const RelationDescriptor& table, std::string_view sql,
                                       std::vector<Value> parameters) override;
    Result<bool> finds_in_snapshot(Oid table, std::string_view sql, std::vector<Value> parameters,
                                   const EmbeddedExpressions& embedded) override;
    Result<bool> finds_and_locks(const RelationDescriptor& table, std::string_view sql,
                                 std::vector<Value> parameters, bool is_by_row_key) override;
    Result<std::uint64_t> inspect(std::vector<Oid> tables, std::string_view sql,
                                  std::vector<Value> parameters, std::vector<Value>* first_row,
                                  const EmbeddedExpressions& embedded) override;
    Status run_past(const HistoricalQuery& query, const ExecContext& outer,
                    PushTarget& target) override;
    bool is_deferred(const ConstraintDescriptor& constraint) override;
    Result<bool> hold(ForeignKeyUse& use) override;
    Status with_safe_search_path(const std::function<Status()>& work) override;
    Status with_hidden_keys(const RelationDescriptor& table, const IndexDescriptor& index,
                            const std::function<Status()>& work) override;
    Status claim(std::string_view key) override;
    bool may_show(Oid relation, std::span<const std::int16_t> columns) override;
    EventQueue take_events() override;
    bool has_deferred_events(Oid table) override;
    Status defer(DeferredEvent event) override;
    Result<TriggerOutcome> fire(const TriggerCall& call) override;
    Chunk fire_batched(const TriggerCall& call, const Chunk* before, const Chunk& after) override;
    bool is_deferred(const TriggerDescriptor& trigger) override;
    Status stamp_writes(const RelationDescriptor& table, const Chunk& rows) override;
    bool& notices_muted() override;

    DeferredChecks& deferred() override { return deferred_; }
    Status settle_deferred(bool all) override;
    void end_transaction() override {
        internal_events_ = {};
        deferred_.clear();
    }

  private:
    Result<std::uint64_t> run_at(std::optional<Timestamp> timestamp, GeneratedFor generated,
                                 std::string_view sql, std::vector<Value> parameters,
                                 std::vector<Value>* first_row);

    SessionContext& session_;
    const SessionTransaction& transaction_;
    const ReplayState& replay_;
    Concealment& concealment_;
    StatementRunner& runner_;
    RoutineCalls& routines_;
    EventQueue internal_events_;
    /// The last caller of each role. Events share it, so that they also share a shape when they spill.
    std::map<Oid, std::shared_ptr<const TriggerEvent::Caller>> callers_;
    DeferredChecks deferred_;
};

}  // namespace aerolith
