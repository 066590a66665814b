#include "features/row_expiry/expired_rows.h"

#include "catalog/cold_rows.h"
#include "ddl/access/disclose.h"
#include "executor/expression/evaluator.h"
#include "executor/operator.h"
#include "executor/overflow/overflow_reader.h"
#include "executor/rows/ctid.h"
#include "executor/rows/table_format.h"
#include "planner/bind/binder.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/catalog_names.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

/// Evaluates the expiration expression over stored rows, and decodes only the columns that it reads.
class ExpiryFilter {
  public:
    ExpiryFilter(const RelationPtr& leaf, SessionContext& session)
        : format_(table_format(leaf)), session_(session), exec_(session.make_exec_context()) {}

    Status bind(const BoundTree& tree) {
        BindEnvironment environment = session_.bind_environment();
        ParameterTypes parameters({}, false);
        const RelationDescriptor& leaf = format_->table();
        expr_ = TRY(Binder(environment, parameters).bind_stored(tree, &leaf, numbered_row(leaf)));
        rewrite(expr_, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kColumn) return;
            const auto number = static_cast<std::int16_t>(node->column());
            const auto slot = std::ranges::find(columns_, number) - columns_.begin();
            if (slot == std::ssize(columns_)) {
                columns_.push_back(number);
                types_.push_back(leaf.column(number).type);
            }
            node->kind = ExprKind::kSlot;
            node->payload.emplace<ColumnId>(static_cast<ColumnId>(slot));
        });
        evaluator_ = make_evaluator(*expr_, *exec_);
        return {};
    }

    /// Appends the ctids of the candidates among `stored`.
    Status select(const KeyValueBatch& stored, std::vector<std::string>& ctids) {
        const std::int64_t now = session_.format().now;
        Chunk decoded;
        TRY(format_->decode(stored.keys(), stored.values(), stored.size(), columns_, types_,
                            decoded));
        OverflowReader documents(*format_, columns_, session_.transaction());
        TRY(documents.read(
            decoded, exec_->snapshot, [&](Chunk& rows, std::size_t first) -> Result<bool> {
                Result<Vector> times = evaluator_->evaluate(rows);
                if (!times.ok() && !is_row_failure(times.error())) return times.take_error();
                for (std::size_t row = 0; row < rows.size; ++row)
                    if (!times.ok() ||
                        (!times->is_null(row) && times->at(row).as<std::int64_t>() <= now))
                        append_ctid(format_->table(), stored.key(first + row),
                                    ctids.emplace_back());
                return true;
            }));
        return {};
    }

    const Snapshot& snapshot() const { return exec_->snapshot; }

  private:
    const TableFormatPtr format_;
    SessionContext& session_;
    const std::unique_ptr<ExecContext> exec_;
    std::vector<std::int16_t> columns_;
    std::vector<Type> types_;
    ExprPtr expr_;
    EvaluatorPtr evaluator_;
};

/// Receives rows of a ctid and a truth value, and keeps the ctids whose value is true.
struct ExpiredCtids final : RowSink {
    Result<bool> push(Chunk& chunk) override {
        for (std::size_t row = 0; row < chunk.size; ++row)
            if (!chunk.columns[1].is_null(row) && chunk.columns[1].at(row).as<bool>())
                ctids.emplace_back(chunk.columns[0].at(row).as<std::string_view>());
        return true;
    }
    std::vector<std::string> ctids;
};

/// Runs a statement whose parameter is an array of ctids. Returns the number of rows changed.
Result<std::uint64_t> run_on_ctids(const std::string& sql, std::span<const std::string> ctids,
                                   const GeneratedFor& generated, PushTarget& target,
                                   StatementRunner& runner) {
    ArrayBuilder array(type_oid::kTid);
    for (const std::string& ctid : ctids) array.add(Datum::of<std::string_view>(ctid));
    std::vector<Value> parameters{array.to_value({type_info(type_oid::kTid).array})};
    const PreparedPtr prepared =
        TRY(runner.planner().prepare_generated(sql, parameters, generated));
    StatementRun run = TRY(StatementRun::begin(*prepared, runner));
    const ExecContext* context = TRY(run.open(std::move(parameters)));
    TRY(run.run(target));
    return context->statement.rows_affected;
}

}  // namespace

bool is_row_failure(const Error& failure) {
    constexpr std::string_view kOtherClasses[] = {"08", "25", "40", "53", "57", "58", "72", "XX"};
    const std::string_view code = sqlstate_code(failure.state());
    return failure.diagnostic().severity == Severity::kError &&
           std::ranges::count(kOtherClasses, code.substr(0, 2)) == 0 &&
           failure.state() != SqlState::kInsufficientPrivilege;
}

Result<ExpiryCandidates> find_expired_rows(const RelationDescriptor& table, const RelationPtr& leaf,
                                           const std::string& start, std::size_t max_rows,
                                           SessionContext& session, StatementRunner& runner) {
    if (is_cold(*leaf)) return needs_warm_rows("expire the rows of", *leaf);
    const TablesInUse::Hold scanned(runner.tables_in_use(), leaf->oid);
    ExpiryFilter filter(leaf, session);
    const StoredTree expiry = renumbered(table.expiry, table, *leaf);
    const BindEnvironment environment = session.bind_environment();
    TRY(pass_to_functions(leaf, *expiry, environment));
    const RowInputs::Columns inputs = RowInputs(*leaf, environment).of(expiry);
    TRY(disclose({ValueExit::kPolicy, leaf, std::set(inputs.begin(), inputs.end())}, session));
    TRY(filter.bind(*expiry));
    const std::unique_ptr<ScanCursor> cursor = TRY(session.transaction().scan(
        filter.snapshot(), {start, prefix_end(index_prefix(leaf->storage))}));
    ExpiryCandidates found;
    KeyValueBatch batch;
    while (found.examined < max_rows) {
        TRY(session.eval().check_interrupts());
        TRY(cursor->next(batch, std::min<std::size_t>(kVectorSize, max_rows - found.examined)));
        if (batch.empty()) {
            found.next_key.clear();
            break;
        }
        TRY(filter.select(batch, found.ctids));
        found.examined += batch.size();
        found.next_key = std::string(batch.key(batch.size() - 1)) + '\0';
    }
    return found;
}

Result<std::uint64_t> delete_expired_rows(const RelationDescriptor& table, Oid leaf,
                                          std::span<const std::string> ctids, CatalogView& session,
                                          StatementRunner& runner) {
    std::string rows = fmt::format("FROM {} t WHERE tableoid = '{}'::oid AND ctid = ANY($1)",
                                   CatalogNames{session.catalog(), {}}.relation(table.oid), leaf);
    GeneratedFor generated{{table.oid}};
    // The planner prunes partitions by their bounds, and not by tableoid.
    const RelationPtr partition = session.catalog().relation(leaf);
    if (partition && partition->partition_bound && table.partition_key)
        rows += " AND " + generated.embedded.embed_partition_constraint(partition, "t");
    // In the select list, the expression is evaluated only for the locked rows, whatever the plan.
    const std::string recheck = fmt::format(
        "SELECT ctid, {} <= now() {} FOR UPDATE SKIP LOCKED",
        generated.embedded.embed(table.expiry, session.catalog().relation(table.oid), "t"), rows);
    ExpiredCtids expired, no_rows;
    TRY(run_on_ctids(recheck, ctids, generated, expired, runner));
    if (expired.ctids.empty()) return 0;
    return run_on_ctids("DELETE " + rows, expired.ctids, generated, no_rows, runner);
}

}  // namespace aerolith
