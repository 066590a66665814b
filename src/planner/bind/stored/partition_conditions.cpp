#include "planner/bind/stored/partition_conditions.h"

#include "catalog/class_members.h"
#include "catalog/class_order.h"
#include "catalog/tree_codec.h"
#include "catalog/value_bytes.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/operators.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/user_defined/user_defined_type.h"

#include "catalog/built_in_classes.h"
#include "catalog/key_forms.h"

namespace aerolith {
namespace {

/// Combines the operands that are not null; returns null if there are none.
ExprPtr combined(ExprKind kind, std::vector<ExprPtr> operands) {
    std::erase(operands, nullptr);
    if (operands.size() < 2) return operands.empty() ? nullptr : std::move(operands.front());
    std::vector<ExprPtr> flat;
    for (ExprPtr& operand : operands) {
        if (operand->kind == kind)
            std::ranges::move(operand->children, std::back_inserter(flat));
        else
            flat.push_back(std::move(operand));
    }
    return make_expr(kind, {type_oid::kBool}, std::move(flat));
}

ExprPtr combined(ExprKind kind, ExprPtr left, ExprPtr right) {
    return combined(kind, expr_list(std::move(left), std::move(right)));
}

class PartitionConditions {
  public:
    PartitionConditions(BindContext& context, const RelationDescriptor& parent,
                        const std::vector<ScanColumn>& row)
        : context_(context), parent_(parent) {
        for (ScanColumn column : row) {
            const ColumnDescriptor* own = parent.find_column(column.name);
            if (!own) continue;
            column.number = own->number;
            row_.push_back(std::move(column));
        }
    }

    Result<ExprPtr> key(const IndexColumn& column) {
        ExprPtr value = TRY(uncollated_key(column));
        if (column.collation.empty()) return value;
        if (context_.recorder.is_on()) return record_collation(std::move(value), column.collation);
        context_.uses.note_collation();
        return with_collation(std::move(value), *find_collation(column.collation));
    }

    Result<ExprPtr> uncollated_key(const IndexColumn& column) {
        if (column.number != 0) {
            const auto found = std::ranges::find(row_, column.number, &ScanColumn::number);
            ASSERT(found != row_.end());
            return make_column(found->id, found->type);
        }
        const auto root = TRY(decode_expression(column.expression->nodes));
        const InsideTree inside(context_, *column.expression);
        Scope& scope = context_.new_scope();
        add_row_to_scope(context_, row_, kOwnRow, column.expression->label, true, scope);
        return context_.coercer.resolve_unknown(
            TRY(bind_expr(context_, *root, scope, ExprPlace::kIndex)));
    }

    Result<ExprPtr> condition(const PartitionBound& bound) {
        for (const IndexColumn& column : parent_.partition_key->columns)
            keys_.push_back(TRY(key(column)));
        return bound.is_default ? outside_others() : within(bound);
    }

    /// Applies the collations of the row's columns.
    Result<ExprPtr> finish(ExprPtr expr) {
        context_.uses.note_collations_of(parent_);
        if (!expr) return expr;
        Collations collations(context_);
        collations.learn(parent_, row_);
        TRY(collations.apply(expr));
        return expr;
    }

  private:
    using ValueKind = BoundValue::Kind;

    Result<ExprPtr> within(const PartitionBound& bound) {
        const char strategy = parent_.partition_key->strategy;
        return strategy == 'l'   ? in_list(bound)
               : strategy == 'r' ? in_range(bound)
                                 : in_hash(bound);
    }

    Result<ExprPtr> outside_others() {
        const Catalog& catalog = context_.environment.catalog;
        std::vector<ExprPtr> others;
        for (Oid oid : catalog.children(parent_.oid))
            if (const RelationPtr other = catalog.relation(oid);
                !other->partition_bound->is_default && !other->detach_pending)
                others.push_back(TRY(within(*other->partition_bound)));
        if (others.empty()) return ExprPtr();
        return make_predicate(ExprKind::kNot, combined(ExprKind::kOr, std::move(others)));
    }

    ExprPtr constant(std::size_t at, const BoundValue& value) const {
        return make_constant(value_from_bytes({base_type(keys_[at]->type).oid}, value.bytes));
    }

    bool has_own_order(std::size_t at) const {
        return compares_by_class(parent_.partition_key->columns[at], context_.environment.catalog);
    }

    /// Calls the comparison function of the key's class. A condition that is shown has the class's operator instead.
    Result<ExprPtr> compare_by_class(std::size_t at, std::string_view op, const BoundValue& value) {
        const IndexColumn& column = parent_.partition_key->columns[at];
        std::vector<ExprPtr> operands = expr_list(keys_[at]->clone(), constant(at, value));
        if (context_.recorder.is_on())
            return call_class_operator(column.user_class, op, std::move(operands));
        operands.push_back(make_oid_constant(column.user_class));
        operands.push_back(make_constant(Value::text(class_collation(column, parent_))));
        ExprPtr order =
            TRY(call_builtin(context_, "aerolith_compare_by_class", std::move(operands), -1));
        return make_comparison(op, std::move(order), make_constant(Value::int4(0)));
    }

    Result<ExprPtr> call_class_operator(Oid btree_class, std::string_view meaning,
                                        std::vector<ExprPtr> operands) {
        constexpr std::string_view kStrategies[] = {"<", "<=", "=", ">=", ">"};
        const int strategy =
            static_cast<int>(std::ranges::find(kStrategies, meaning) - kStrategies) + 1;
        const Catalog& catalog = context_.environment.catalog;
        const auto chosen = operator_class_by_oid(btree_class, catalog);
        const OperatorSpec* op = class_operator(*chosen, strategy, catalog);
        const ScalarFunction* function = op ? catalog.function(op->function) : nullptr;
        if (!function)
            return error(SqlState::kInvalidObjectDefinition,
                         "operator class \"{}\" of the partition key is missing operator {}",
                         chosen->name, strategy);
        for (ExprPtr& operand : operands)
            if (type_info(chosen->type).kind != 'p')
                operand = TRY(context_.coercer.coerce_argument(std::move(operand), chosen->type));
        return make_function_call({function, op}, {type_oid::kBool}, std::move(operands));
    }

    Result<ExprPtr> compare(std::size_t at, std::string_view op, const BoundValue& value) {
        if (has_own_order(at)) return compare_by_class(at, op, value);
        return make_operator(op, keys_[at]->clone(), constant(at, value), context_.coercer, -1);
    }

    Result<ExprPtr> in_list(const PartitionBound& bound) {
        std::vector<ExprPtr> listed;
        for (const BoundValue& value : bound.values)
            if (value.kind == ValueKind::kValue)
                listed.push_back(has_own_order(0) ? TRY(compare(0, "=", value))
                                                  : constant(0, value));
        const bool has_null = listed.size() < bound.values.size();
        ExprPtr among;
        if (has_own_order(0))
            among = combined(ExprKind::kOr, std::move(listed));
        else if (!listed.empty())
            among =
                TRY(compare_with_list(context_, keys_[0]->clone(), std::move(listed), {}, "=", -1));
        return combined(
            has_null ? ExprKind::kOr : ExprKind::kAnd,
            make_predicate(has_null ? ExprKind::kIsNull : ExprKind::kIsNotNull, keys_[0]->clone()),
            std::move(among));
    }

    /// Compares the keys from position `at` onward, as a row, with one end of a range. Returns null if all rows pass.
    Result<ExprPtr> beyond(const std::vector<BoundValue>& end, std::size_t at, bool is_lower) {
        if (end[at].kind != ValueKind::kValue) return ExprPtr();
        const bool is_last = at + 1 == keys_.size();
        if (is_last || end[at + 1].kind != ValueKind::kValue) {
            const bool is_above = !is_last && end[at + 1].kind == ValueKind::kMaximum;
            return compare(at, is_lower ? (is_above ? ">" : ">=") : (is_above ? "<=" : "<"),
                           end[at]);
        }
        std::vector<ExprPtr> arms, rest;
        arms.push_back(TRY(compare(at, is_lower ? ">" : "<", end[at])));
        ExprPtr next = TRY(beyond(end, at + 1, is_lower));
        if (next->kind == ExprKind::kOr)
            rest = std::move(next->children);
        else
            rest.push_back(std::move(next));
        const ExprPtr equal = TRY(compare(at, "=", end[at]));
        for (ExprPtr& arm : rest)
            arms.push_back(combined(ExprKind::kAnd, equal->clone(), std::move(arm)));
        return combined(ExprKind::kOr, std::move(arms));
    }

    Result<ExprPtr> in_range(const PartitionBound& bound) {
        std::vector<ExprPtr> terms;
        terms.reserve(keys_.size() + 2);
        for (const ExprPtr& key : keys_)
            terms.push_back(make_predicate(ExprKind::kIsNotNull, key->clone()));
        std::size_t at = 0;
        for (; at + 1 < keys_.size(); ++at) {
            const BoundValue &low = bound.values[at], &high = bound.upper[at];
            if (low.kind != ValueKind::kValue || high.kind != low.kind || high.bytes != low.bytes)
                break;
            terms.push_back(TRY(compare(at, "=", low)));
        }
        terms.push_back(TRY(beyond(bound.values, at, true)));
        terms.push_back(TRY(beyond(bound.upper, at, false)));
        return combined(ExprKind::kAnd, std::move(terms));
    }

    Result<ExprPtr> in_hash(const PartitionBound& bound) {
        std::vector<ExprPtr> arguments;
        arguments.push_back(make_oid_constant(parent_.oid));
        arguments.push_back(make_constant(Value::int4(bound.modulus)));
        arguments.push_back(make_constant(Value::int4(bound.remainder)));
        for (const ExprPtr& key : keys_) arguments.push_back(key->clone());
        const bool is_general =
            context_.recorder.is_on() ||
            std::ranges::any_of(parent_.partition_key->columns, &IndexColumn::user_class) ||
            std::ranges::any_of(parent_.partition_key->columns, has_collated_keys);
        return call_builtin(context_,
                            is_general ? "satisfies_hash_partition" : "aerolith_in_hash_partition",
                            std::move(arguments), -1);
    }

    BindContext& context_;
    const RelationDescriptor& parent_;
    const ScopedValue<bool> unnoted_ = context_.uses.pause_column_tracking();
    const ScopedValue<Symbols::State> built_ins_ = context_.symbols.built_ins_only();
    std::vector<ScanColumn> row_;  // with the parent's column numbers
    std::vector<ExprPtr> keys_;
};

}  // namespace

Result<ExprPtr> bind_partition_key(BindContext& context, const IndexColumn& key,
                                   const RelationDescriptor& parent,
                                   const std::vector<ScanColumn>& row) {
    PartitionConditions conditions(context, parent, row);
    return conditions.finish(TRY(conditions.key(key)));
}

Result<ExprPtr> bind_bound_condition(BindContext& context, const PartitionBound& bound,
                                     const RelationDescriptor& parent,
                                     const std::vector<ScanColumn>& row) {
    PartitionConditions conditions(context, parent, row);
    return conditions.finish(TRY(conditions.condition(bound)));
}

Result<ExprPtr> bind_partition_condition(BindContext& context, const RelationDescriptor& table,
                                         const std::vector<ScanColumn>& row) {
    if (!table.partition_bound) return ExprPtr();
    const RelationPtr parent = context.environment.catalog.relation(table.parents[0]);
    ExprPtr above = TRY(bind_partition_condition(context, *parent, row));
    ExprPtr own = TRY(bind_bound_condition(context, *table.partition_bound, *parent, row));
    return combined(ExprKind::kAnd, std::move(above), std::move(own));
}

}  // namespace aerolith
