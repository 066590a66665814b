#include "executor/foreign_keys/foreign_keys.h"
#include "executor/statements/referencing.h"

#include "executor/triggers/row_triggers.h"
#include "session/routines/routine_calls.h"
#include "session/session_impl.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

class CountTarget final : public RowSink {
  public:
    Result<bool> push(Chunk& chunk) override {
        for (const Vector& column : chunk.columns) {
            if (rows == 0 && first_row && chunk.size > 0) first_row->push_back(column.value(0));
        }
        rows += chunk.size;
        return true;
    }
    std::uint64_t rows = 0;
    std::vector<Value>* first_row = nullptr;
};

/// What is read while it lives needs no check at commit if locks guard what was found.
class GuardedReads {
  public:
    explicit GuardedReads(Transaction& transaction) : transaction_(transaction) {
        transaction.begin_guarded_reads();
    }
    ~GuardedReads() { transaction_.end_guarded_reads(found); }
    GuardedReads(const GuardedReads&) = delete;
    GuardedReads& operator=(const GuardedReads&) = delete;

    bool found = false;

  private:
    Transaction& transaction_;
};

}  // namespace

Result<PreparedPtr> SessionImpl::internal_statement(std::string_view sql,
                                                    const std::vector<Value>& parameters) {
    std::vector<Oid> types;
    std::string key(sql);
    for (const Value& value : parameters) {
        types.push_back(value.type().oid);
        key += fmt::format(" {}", value.type().oid);
    }
    if (auto found = internal_statements_.find(key); found != internal_statements_.end())
        return found->second;
    std::vector<RawStatement> statements = TRY(Parser().parse(sql));
    auto prepared = std::make_shared<Prepared>();
    prepared->raw = statements.front();
    prepared->text = sql;
    prepared->kind = statements.front().kind;
    prepared->parameters = std::move(types);
    prepared->is_query = prepared->internal = true;
    TRY(plan_prepared(*prepared));
    constexpr std::size_t kMost = 256;
    if (internal_statements_.size() >= kMost) internal_statements_.clear();
    internal_statements_[key] = prepared;
    return prepared;
}

Result<bool> SessionImpl::hold(ForeignKeyUse& use) {
    TRY(transaction_->lock_relation(use.referenced->oid, RelationLockMode::kRowShare));
    TRY(transaction_->lock_relation(use.table->oid, RelationLockMode::kRowShare));
    if (own_catalog_changes_ || catalog_generation_ == parts_.catalogs.generation()) return true;
    TRY(load_catalog());
    const RelationPtr table = catalog_->relation(use.table->oid);
    if (!table) return false;
    const Oid constraint = use.constraint().oid;
    const auto found =
        std::ranges::find(table->constraints, constraint, &ConstraintDescriptor::oid);
    if (found == table->constraints.end()) return false;
    use = foreign_key_use(table, static_cast<std::size_t>(found - table->constraints.begin()),
                          *catalog_);
    return true;
}

/// Above READ COMMITTED too rows that others committed meanwhile count for a constraint.
Result<std::uint64_t> SessionImpl::run_internal(std::string_view sql, std::vector<Value> parameters,
                                                std::vector<Value>* first_row) {
    return run_internal_at(std::nullopt, sql, std::move(parameters), first_row);
}

Result<bool> SessionImpl::finds_and_locks(std::string_view sql, std::vector<Value> parameters) {
    std::optional<Timestamp> timestamp;
    if (transaction_->isolation() != IsolationLevel::kReadCommitted)
        timestamp = transaction_->snapshot().timestamp;
    GuardedReads reads(*transaction_);
    reads.found = TRY(run_internal_at(timestamp, sql, std::move(parameters), nullptr)) > 0;
    return reads.found;
}

/// Without a timestamp it sees all that there is once the tables are locked.
Result<std::uint64_t> SessionImpl::run_internal_at(std::optional<Timestamp> timestamp,
                                                   std::string_view sql,
                                                   std::vector<Value> parameters,
                                                   std::vector<Value>* first_row) {
    PreparedPtr prepared = TRY(internal_statement(sql, parameters));
    TRY(prepare_to_run(*prepared));
    PhysicalPlanPtr plan = prepared->plan;
    Snapshot snapshot = transaction_->advance_command();
    snapshot.timestamp = timestamp.value_or(parts_.storage->transactions().visible());
    std::unique_ptr<ExecContext> context = make_exec_context(snapshot, plan);
    context->parameters = std::move(parameters);
    CountTarget rows;
    rows.first_row = first_row;
    TRY(make_operator_tree(*plan->root, *context)->run(rows));
    for (ForeignKeyEvent& event : context->foreign_key_events)
        internal_events_.push_back(std::move(event));
    return prepared->kind == ast::StatementKind::kSelect ? rows.rows : context->rows_affected;
}

bool SessionImpl::is_deferred(const ConstraintDescriptor& constraint) {
    if (!constraint.deferrable) return false;
    return deferred_.is_deferred(constraint.oid, constraint.deferred);
}

bool SessionImpl::is_deferred(const TriggerDescriptor& trigger) {
    if (!trigger.deferrable) return false;
    return deferred_.is_deferred(trigger.constraint, trigger.deferred);
}

Result<TriggerOutcome> SessionImpl::fire(const TriggerCall& call) {
    return routines_->fire(call);
}

Chunk SessionImpl::fire_quietly(const TriggerCall& call, const Chunk* before, const Chunk& after) {
    return routines_->fire_quietly(call, before, after);
}

void SessionImpl::defer(ForeignKeyEvent event) {
    deferred_.add(std::move(event));
}

/// Constraints that are not deferred any more, or all of them at the end of the transaction.
Status SessionImpl::settle_deferred(bool all) {
    auto is_due = [&](const ForeignKeyEvent& event) {
        const bool is_trigger = event.kind == ForeignKeyEvent::Kind::kTrigger;
        return all || !(is_trigger ? is_deferred(trigger_of(*event.trigger))
                                   : is_deferred(event.use.constraint()));
    };
    TRY(deferred_.settle_due(is_due, [&](const ForeignKeyEvent& event) -> Status {
        TRY(settle_foreign_key(event, *this, format_, true));
        for (ForeignKeyEvent& more : take_events()) deferred_.add(std::move(more));
        return {};
    }));
    if (savepoints_.empty()) deferred_.forget_settled();
    return {};
}

Status SessionImpl::claim(std::string_view key) {
    TRY(transaction_->lock_row(key, RowLockMode::kUpdate));
    return {};
}

std::vector<ForeignKeyEvent> SessionImpl::take_events() {
    return std::exchange(internal_events_, {});
}

Result<std::string> execute_set_constraints(const ast::Statement& syntax, std::string_view,
                                            SessionImpl& session, Client&) {
    const auto& statement = syntax.as<ast::SetConstraintsStatement>();
    if (!session.in_transaction_block()) {
        Diagnostic warning;
        warning.severity = Severity::kWarning;
        warning.state = SqlState::kNoActiveSqlTransaction;
        warning.message = "SET CONSTRAINTS can only be used in transaction blocks";
        session.notice(std::move(warning));
    }
    TRY(session.set_constraints(statement));
    return std::string("SET CONSTRAINTS");
}

/// All of that name in the first schema that has any, and whether each is deferrable.
static Result<std::map<Oid, bool>> constraints_called(const ast::RelationName& name,
                                                      const Catalog& catalog,
                                                      std::vector<Oid> schemas) {
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = catalog.find_schema(name.schema);
        if (!schema)
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", name.schema);
        schemas = {schema->oid};
    }
    std::map<Oid, std::map<Oid, bool>> by_schema;
    for (const auto& [oid, relation] : catalog.relations()) {
        if (const ConstraintDescriptor* constraint = relation->find_constraint(name.name))
            by_schema[relation->schema][constraint->oid] = constraint->deferrable;
        for (const TriggerDescriptor& trigger : relation->triggers) {
            if (trigger.constraint != kInvalidOid && trigger.name == name.name)
                by_schema[relation->schema][trigger.constraint] = trigger.deferrable;
        }
    }
    for (const Oid schema : schemas) {
        if (by_schema.contains(schema)) return by_schema[schema];
    }
    return error(SqlState::kUndefinedObject, "constraint \"{}\" does not exist", name.name);
}

Status SessionImpl::set_constraints(const ast::SetConstraintsStatement& statement) {
    if (statement.constraints.empty()) {
        deferred_.modes() = {{}, statement.deferred};
        return statement.deferred ? Status() : settle_deferred(false);
    }
    for (const ast::RelationName& name : statement.constraints) {
        const std::map<Oid, bool> found = TRY(constraints_called(name, *catalog_, search_path_));
        for (const auto& [oid, deferrable] : found) {
            if (deferrable)
                deferred_.modes().deferred[oid] = statement.deferred;
            else if (statement.deferred)
                return error(SqlState::kWrongObjectType, "constraint \"{}\" is not deferrable",
                             name.name);
        }
    }
    return statement.deferred ? Status() : settle_deferred(false);
}

}  // namespace aerolith
