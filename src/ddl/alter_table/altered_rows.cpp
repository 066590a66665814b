#include "ddl/alter_table/altered_rows.h"

#include <algorithm>

#include "catalog/generated_columns.h"
#include "ddl/access/disclose.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "executor/rows/error_places.h"

namespace aerolith {
namespace {

/// Returns true if a NOT NULL column is known to contain no NULLs without a scan.
bool is_never_null(const ColumnDescriptor& column, const RelationDescriptor& before,
                   const NewValues& values) {
    if (column.number >= before.next_column) return column.missing_value.has_value();
    const auto value = values.find(column.number);
    const bool is_same = value == values.end() || value->second.is_old;
    return is_same && before.column(column.number).not_null;
}

/// A check of the whole row lists the columns that existed when it was defined, but also reads those added later.
bool reads_whole_row(const ConstraintDescriptor& constraint) {
    return std::ranges::count_if(constraint.columns, [](std::int16_t column) {
               return column > 0;
           }) > std::ssize(own_columns(constraint.check));
}

bool was_checked(const RelationDescriptor& before, const NewValues& values,
                 const ConstraintDescriptor& constraint) {
    const auto is_converted = [&](const auto& value) {
        return value.first < before.next_column && !value.second.is_old;
    };
    if (std::ranges::any_of(values, is_converted) && reads_whole_row(constraint)) return false;
    const auto old =
        std::ranges::find(before.constraints, constraint.oid, &ConstraintDescriptor::oid);
    return old != before.constraints.end() && old->validated &&
           std::ranges::none_of(constraint.columns,
                                [&](std::int16_t column) { return values.contains(column); });
}

}  // namespace

Result<std::unique_ptr<AlteredRows>> AlteredRows::make(const RelationPtr& before,
                                                       const RelationPtr& after,
                                                       const NewValues& values,
                                                       StatementContext& context) {
    std::unique_ptr<AlteredRows> rows(new AlteredRows(after, context));
    const std::vector<ScanColumn> old = numbered_row(*before);
    for (const ScanColumn& column : numbered_row(*after)) {
        Source& source = rows->sources_.emplace_back();
        if (auto value = values.find(column.number); value != values.end()) {
            source.value = rows->evaluator(value->second.value->clone(), *before);
        } else {
            const auto found = std::ranges::find(old, column.number, &ScanColumn::number);
            ASSERT(found != old.end());
            source.position = static_cast<std::size_t>(found - old.begin());
        }
    }
    TRY(rows->add_generated(*before));
    TRY(rows->add_checks(*before, values));
    TRY(rows->expose(before, values));
    return rows;
}

Status AlteredRows::expose(const RelationPtr& before, const NewValues& values) {
    NamedRowExpressions evaluated;
    for (const Check& check : checks_)
        evaluated.emplace(check.constraint->name, check.constraint->check);
    std::set<std::int16_t> copied;
    const std::vector<ScanColumn> columns = numbered_row(*after_);
    for (const Generated& generated : generated_) {
        const ColumnDescriptor& column = after_->column(columns[generated.position].number);
        evaluated.emplace(column.name, column.default_value);
        for (const std::int16_t input : own_columns(column.default_value)) copied.insert(input);
    }
    for (const auto& [number, value] : values) {
        if (value.is_old) continue;
        // A function or a domain can keep the value that it converts.
        const bool has_effects =
            volatility_of(*value.value) == Volatility::kVolatile ||
            any_node(*value.value, [](const Expr& node) {
                return node.type.oid >= kFirstUserOid ||
                       (node.kind == ExprKind::kFunction && node.call().function->routine);
            });
        const std::set<ColumnId> read = columns_read_by(*value.value);
        for (const ScanColumn& input : numbered_row(*before))
            if (read.contains(input.id) && (input.number != number || has_effects))
                copied.insert(input.number);
    }
    if (resolved_.empty()) return {};
    // The statement can drop an input.
    TRY(disclose({ValueExit::kDerivedColumn, before, std::move(copied)}, context_));
    return expose_rows(after_, evaluated, context_);
}

EvaluatorPtr AlteredRows::evaluator(ExprPtr bound, const RelationDescriptor& table) {
    resolve_table_slots(bound, table);
    resolved_.push_back(std::move(bound));
    return make_evaluator(*resolved_.back(), *exec_);
}

Result<EvaluatorPtr> AlteredRows::stored_evaluator(const BoundTree& tree,
                                                   std::optional<Type> type) {
    UtilityBinder binder(context_.bind_environment());
    ExprPtr bound = TRY(binder.bind_stored(tree, after_.get(), numbered_row(*after_)));
    if (type)
        bound = TRY(binder.coercer().coerce(std::move(bound), *type, CastContext::kAssignment));
    return evaluator(std::move(bound), *after_);
}

Status AlteredRows::add_generated(const RelationDescriptor& before) {
    const std::vector<ScanColumn> columns = numbered_row(*after_);
    for (std::size_t position = 0; position < columns.size(); ++position) {
        const ColumnDescriptor& column = after_->column(columns[position].number);
        if (column.generated == 's' &&
            (column.number >= before.next_column ||
             column.default_oid != before.column(column.number).default_oid))
            generated_.push_back(
                {position, TRY(stored_evaluator(*column.default_value, column.type))});
    }
    return {};
}

Status AlteredRows::add_checks(const RelationDescriptor& before, const NewValues& values) {
    const std::vector<ScanColumn> columns = numbered_row(*after_);
    for (std::size_t position = 0; position < columns.size(); ++position) {
        const ColumnDescriptor& column = after_->column(columns[position].number);
        if (!column.not_null || is_never_null(column, before, values)) continue;
        EvaluatorPtr value;
        if (is_virtual_column(column))
            value = TRY(stored_evaluator(*column.default_value, column.type));
        required_.push_back({position, column.number, std::move(value)});
    }
    for (const ConstraintDescriptor& constraint : after_->constraints) {
        if (constraint.kind != 'c' || !constraint.validated ||
            was_checked(before, values, constraint))
            continue;
        checks_.push_back({&constraint, TRY(stored_evaluator(*constraint.check))});
    }
    return {};
}

Result<Chunk> AlteredRows::convert(const Chunk& rows) const {
    Chunk converted;
    converted.size = rows.size;
    for (const Source& source : sources_)
        converted.columns.push_back(source.value ? TRY(source.value->evaluate(rows))
                                                 : rows.columns[source.position]);
    for (const Generated& generated : generated_)
        converted.columns[generated.position] = TRY(generated.value->evaluate(converted));
    return converted;
}

Status AlteredRows::check(const Chunk& rows) const {
    std::size_t sound = rows.size;  // index of the first invalid row so far
    std::optional<Error> failure;
    for (const Required& required : required_) {
        const Vector values =
            required.value ? TRY(required.value->evaluate(rows)) : rows.columns[required.position];
        for (std::size_t row = 0; row < sound; ++row) {
            if (!values.is_null(row)) continue;
            sound = row;
            failure = null_in(required.column);
        }
    }
    for (const Check& check : checks_) {
        const Vector truth = TRY(check.condition->evaluate(rows));
        for (std::size_t row = 0; row < sound; ++row) {
            if (truth.is_null(row) || truth.at(row).as<bool>()) continue;
            sound = row;
            failure = violation_of(*check.constraint);
        }
    }
    return failure ? Status(std::move(*failure)) : Status();
}

Error AlteredRows::null_in(std::int16_t column) const {
    const std::string& name = after_->column(column).name;
    return error(SqlState::kNotNullViolation,
                 "column \"{}\" of relation \"{}\" contains null values", name, after_->name)
        .table(schema_of(*after_, context_.eval()), after_->name)
        .column(name);
}

Error AlteredRows::violation_of(const ConstraintDescriptor& constraint) const {
    return error(SqlState::kCheckViolation,
                 "check constraint \"{}\" of relation \"{}\" is violated by some row",
                 constraint.name, after_->name)
        .table(schema_of(*after_, context_.eval()), after_->name)
        .constraint(constraint.name);
}

}  // namespace aerolith
