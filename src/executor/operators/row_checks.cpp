#include "executor/operators/row_checks.h"

#include "catalog/generated_columns.h"
#include "executor/rows/column_order.h"
#include "executor/rows/error_places.h"
#include "executor/rows/table_writer.h"
#include "functions/json/schema/schema.h"

namespace aerolith {

namespace {

Error not_null_violation(const RelationDescriptor& table, const std::string& column,
                         EvalContext& eval) {
    return error(SqlState::kNotNullViolation,
                 "null value in column \"{}\" of relation \"{}\" violates not-null constraint",
                 column, table.name)
        .table(schema_of(table, eval), table.name)
        .column(column);
}

/// Returns `rows` as an error shows them: with the word "virtual" for each virtual column.
Chunk with_virtual_labels(Chunk rows, const RelationDescriptor& table) {
    std::size_t position = 0;
    for (const ColumnDescriptor& column : table.columns) {
        if (is_virtual_column(column))
            rows.columns[position] = Vector::constant(Value::text("virtual"));
        if (!column.dropped) ++position;
    }
    return rows;
}

}  // namespace

Error outside_partition(const RelationDescriptor& partition, const Chunk& rows, std::size_t row,
                        EvalContext& eval) {
    Error outside =
        error(SqlState::kCheckViolation,
              "new row for relation \"{}\" violates partition constraint", partition.name)
            .table(schema_of(partition, eval), partition.name);
    std::vector<std::int16_t> all;
    for (const ColumnDescriptor& column : partition.columns)
        if (!column.dropped) all.push_back(column.number);
    if (!eval.may_show(partition.oid, all)) return outside;
    return std::move(outside).detail(
        fmt::format("Failing row contains {}.",
                    failing_row(with_virtual_labels(rows, partition), row, eval.format())));
}

RowChecks::RowChecks(const PhysicalModify& node, ExecContext& context, const RowChecks* named)
    : modify_(node), context_(context), named_(named) {
    for (const RowCheck& check : node.checks)
        conditions_.push_back(make_evaluator(*check.condition, context));
}

Status RowChecks::check(RowCheck::Kind kind, std::uint8_t operation, const Chunk& rows,
                        const Loader& load) const {
    for (std::size_t i = 0; i < conditions_.size(); ++i) {
        const RowCheck& check = modify_.checks[i];
        if (check.kind != kind || !(check.operations & operation)) continue;
        if (check.denial) {
            if (rows.size == 0) continue;
            return check.denial->clone();
        }
        // NULL satisfies a CHECK constraint, but not a policy or a check option.
        const bool passes_nulls = kind == RowCheck::Kind::kConstraint;
        const Vector truth = TRY(conditions_[i]->evaluate(rows));
        for (std::size_t row = 0; row < rows.size; ++row) {
            if (truth.is_null(row) ? passes_nulls : truth.at(row).as<bool>()) continue;
            if (kind == RowCheck::Kind::kPartition && load)
                return outside_partition(*modify_.table, TRY(load(rows, row, *modify_.table)), 0,
                                         context_.eval);
            if (kind == RowCheck::Kind::kPartition)
                return outside_partition(*modify_.table, rows, row, context_.eval);
            const bool shows_row = passes_nulls || kind == RowCheck::Kind::kViewOption ||
                                   kind == RowCheck::Kind::kNotNull;
            if (!shows_row) return failure(check);
            return with_row(with_violations(failure(check), *check.condition, rows, row), rows, row,
                            load);
        }
    }
    return {};
}

Result<bool> RowChecks::belong(const Chunk& rows) const {
    for (std::size_t i = 0; i < conditions_.size(); ++i) {
        if (modify_.checks[i].kind != RowCheck::Kind::kPartition) continue;
        const Vector truth = TRY(conditions_[i]->evaluate(rows));
        for (std::size_t row = 0; row < rows.size; ++row)
            if (truth.is_null(row) || !truth.at(row).as<bool>()) return false;
    }
    return true;
}

Status RowChecks::check_nulls(const Chunk& rows, const Loader& load) const {
    const RelationDescriptor& table = *modify_.table;
    for (std::size_t i = 0; i < modify_.row.size(); ++i) {
        const ColumnDescriptor& column = table.column(modify_.row[i]);
        if (!column.not_null || is_virtual_column(column) || !rows.columns[i].has_nulls()) continue;
        for (std::size_t row = 0; row < rows.size; ++row) {
            if (!rows.columns[i].is_null(row)) continue;
            return with_row(not_null_violation(table, column.name, context_.eval), rows, row, load);
        }
    }
    return check(RowCheck::Kind::kNotNull, TriggerDescriptor::kInsert, rows, load);
}

Error RowChecks::failure(const RowCheck& check) const {
    const RelationDescriptor& table = *modify_.table;
    const std::string named = check.name.empty() ? "" : fmt::format(" \"{}\"", check.name);
    switch (check.kind) {
        case RowCheck::Kind::kConstraint:
            return error(SqlState::kCheckViolation,
                         "new row for relation \"{}\" violates check constraint \"{}\"", table.name,
                         check.name)
                .table(schema_of(table, context_.eval), table.name)
                .constraint(check.name);
        case RowCheck::Kind::kNotNull:
            return not_null_violation(table, check.name, context_.eval);
        case RowCheck::Kind::kViewOption:
            return error(SqlState::kWithCheckOptionViolation,
                         "new row violates check option for view \"{}\"", check.name);
        case RowCheck::Kind::kViewOfOldRow:
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "conflicting row is not visible through view \"{}\"", check.name);
        case RowCheck::Kind::kPolicy:
            return error(SqlState::kInsufficientPrivilege,
                         "new row violates row-level security policy{} for table \"{}\"", named,
                         check.policy_table);
        case RowCheck::Kind::kPolicyOfOldRow:
        case RowCheck::Kind::kPartition:
            break;
    }
    return error(SqlState::kInsufficientPrivilege,
                 "{} row violates row-level security policy{} (USING expression) for table \"{}\"",
                 modify_.kind == PlanKind::kMerge ? "target" : "new", named, check.policy_table);
}

Error RowChecks::with_violations(Error error, const Expr& condition, const Chunk& rows,
                                 std::size_t row) const {
    constexpr std::size_t kMaxReported = 5;
    if (condition.kind == ExprKind::kAnd)
        for (const ExprPtr& part : condition.children)
            error = with_violations(std::move(error), *part, rows, row);
    if (condition.kind != ExprKind::kFunction ||
        condition.call().function->spec->oid != kMatchesSchemaFunction ||
        !context_.eval.may_show(modify_.table->oid, modify_.row))
        return error;
    const Chunk one = rows_between(rows, row, row + 1);
    auto violations = [&]() -> Result<std::vector<std::string>> {
        const Value schema =
            TRY(make_evaluator(*condition.children[0], context_)->evaluate(one)).value(0);
        const Value document =
            TRY(make_evaluator(*condition.children[1], context_)->evaluate(one)).value(0);
        if (schema.is_null() || document.is_null()) return std::vector<std::string>();
        TRY(check_json_schema(JsonbView(schema.as<std::string_view>())));
        return json_schema_violations(JsonbView(schema.as<std::string_view>()),
                                      JsonbView(document.as<std::string_view>()), kMaxReported,
                                      context_.eval);
    }();
    if (!violations.ok() || violations->empty()) return error;
    return std::move(error).hint(fmt::format("{}", fmt::join(*violations, "\n")));
}

Error RowChecks::with_row(Error error, const Chunk& rows, std::size_t row,
                          const Loader& load) const {
    const RelationDescriptor& table = *modify_.table;
    if (load) {
        // If a function of the statement has deleted the row, the error goes without its detail.
        const Result<Chunk> loaded = load(rows, row, table);
        return loaded.ok() ? with_row(std::move(error), *loaded, 0, nullptr) : std::move(error);
    }
    if (named_)
        return named_->with_row(std::move(error), ColumnOrder(table, *named_->modify_.table)(rows),
                                row, nullptr);
    const RelationDescriptor& root = modify_.root ? *modify_.root : table;
    return with_row_of(root, std::move(error), ColumnOrder(table, root)(rows), row);
}

Error RowChecks::with_row_of(const RelationDescriptor& table, Error error, const Chunk& rows,
                             std::size_t row) const {
    std::vector<std::int16_t> live, given;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        live.push_back(column.number);
        if (std::ranges::count(modify_.given, modify_.table->find_column(column.name)->number))
            given.push_back(column.number);
    }
    auto shows = [&](std::int16_t column) {
        return context_.eval.may_show(table.oid, std::span(&column, 1));
    };
    if (!context_.eval.may_show(table.oid, {})) return error;
    const Chunk labeled = with_virtual_labels(rows, table);
    if (context_.eval.may_show(table.oid, live))
        return std::move(error).detail(fmt::format(
            "Failing row contains {}.", failing_row(labeled, row, context_.eval.format())));
    Chunk shown;
    std::string names;
    for (std::size_t i = 0; i < live.size(); ++i) {
        const std::int16_t number = live[i];
        if (!shows(number) && std::ranges::count(given, number) == 0) continue;
        names += (names.empty() ? "" : ", ") + table.column(number).name;
        shown.columns.push_back(labeled.columns[i]);
    }
    if (names.empty()) return error;
    return std::move(error).detail(fmt::format("Failing row contains ({}) = {}.", names,
                                               failing_row(shown, row, context_.eval.format())));
}

}  // namespace aerolith
