#include "ddl/tables/partition_bound.h"

#include "catalog/class_members.h"
#include "catalog/class_order.h"
#include "catalog/key_forms.h"
#include "catalog/partitions.h"
#include "catalog/value_bytes.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/sharding/key_value.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/utility_binder.h"
#include "executor/expression/evaluator.h"
#include "functions/text/collation_key.h"
#include "functions/typed_order.h"
#include "planner/deparse/catalog_names.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/order_dictionary.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

class BoundReader {
  public:
    BoundReader(std::string_view name, const RelationDescriptor& parent, StatementContext& context)
        : name_(name), parent_(parent), key_(*parent.partition_key), context_(context) {}

    Result<PartitionBound> read(const ast::PartitionBound& syntax) {
        using Form = ast::PartitionBound::Kind;
        location_ = syntax.location;
        const Form form = key_.strategy == 'l'   ? Form::kList
                          : key_.strategy == 'r' ? Form::kRange
                                                 : Form::kHash;
        if (syntax.kind == Form::kDefault && form == Form::kHash)
            return Error(SqlState::kInvalidTableDefinition,
                         "a hash-partitioned table may not have a default partition");
        if (syntax.kind == Form::kDefault) return PartitionBound{.is_default = true};
        if (syntax.kind != form)
            return error(SqlState::kInvalidTableDefinition,
                         "invalid bound specification for a {} partition",
                         form == Form::kList    ? "list"
                         : form == Form::kRange ? "range"
                                                : "hash")
                .at(location_);
        return form == Form::kList    ? read_list(syntax)
               : form == Form::kRange ? read_range(syntax)
                                      : read_hash(syntax);
    }

    Status check_apart(const PartitionBound& bound, const RelationDescriptor& partition) const {
        const PartitionBound& other = *partition.partition_bound;
        if (bound.is_default && other.is_default)
            return error(SqlState::kInvalidObjectDefinition,
                         "partition \"{}\" conflicts with existing default partition \"{}\"", name_,
                         partition.name)
                .at(location_);
        if (bound.is_default || other.is_default || !TRY(overlap(bound, other))) return {};
        return error(SqlState::kInvalidObjectDefinition,
                     "partition \"{}\" would overlap partition \"{}\"", name_, partition.name)
            .at(location_);
    }

  private:
    using Kind = BoundValue::Kind;

    Result<BoundValue> read_value(const ast::Expr& syntax, const IndexColumn& column) {
        if (const auto* word = syntax.try_as<ast::ColumnRef>()) {
            if (key_.strategy == 'r' && word->parts.size() == 1) {
                if (word->parts[0] == "minvalue") return BoundValue{Kind::kMinimum};
                if (word->parts[0] == "maxvalue") return BoundValue{Kind::kMaximum};
            }
        }
        UtilityBinder binder(context_.bind_environment());
        ExprPtr expr =
            TRY(binder.bind_table_expression(syntax, nullptr, {}, ExprPlace::kPartitionBound));
        if (!binder.coercer().can_coerce(expr->type.oid, column.type.oid, CastContext::kAssignment))
            return error(SqlState::kDatatypeMismatch,
                         "specified value cannot be cast to type {} for column \"{}\"",
                         format_type({column.type.oid}),
                         column.number ? parent_.column(column.number).name
                                       : TRY(print_key(column, parent_, portable_sql(context_))))
                .at(syntax.location);
        const Value value = TRY(
            evaluate_key_value(std::move(expr), column.type, parent_, binder.coercer(), context_));
        if (value.is_null()) return BoundValue{Kind::kNull};
        return BoundValue{Kind::kValue, value_bytes(value)};
    }

    Result<PartitionBound> read_list(const ast::PartitionBound& syntax) {
        PartitionBound bound;
        std::set<std::pair<Kind, std::string>> seen;
        for (const ast::Expr* expr : syntax.values)
            if (BoundValue value = TRY(read_value(*expr, key_.columns[0]));
                seen.emplace(value.kind, value.bytes).second)
                bound.values.push_back(std::move(value));
        return bound;
    }

    Result<std::vector<BoundValue>> read_end(ast::ExprList syntax) {
        std::vector<BoundValue> end;
        for (const ast::Expr* expr : syntax) {
            BoundValue value = TRY(read_value(*expr, key_.columns[end.size()]));
            if (value.kind == Kind::kNull)
                return Error(SqlState::kInvalidObjectDefinition,
                             "cannot specify NULL in range bound");
            if (!end.empty() && end.back().kind != Kind::kValue && end.back().kind != value.kind)
                return error(SqlState::kDatatypeMismatch,
                             "every bound following {0} must also be {0}",
                             end.back().kind == Kind::kMinimum ? "MINVALUE" : "MAXVALUE")
                    .at(expr->location);
            end.push_back(std::move(value));
        }
        return end;
    }

    Result<PartitionBound> read_range(const ast::PartitionBound& syntax) {
        const std::size_t width = key_.columns.size();
        if (syntax.values.size() != width || syntax.upper.size() != width)
            return error(SqlState::kInvalidTableDefinition,
                         "{} must specify exactly one value per partitioning column",
                         syntax.values.size() != width ? "FROM" : "TO");
        PartitionBound bound;
        bound.values = TRY(read_end(syntax.values));
        bound.upper = TRY(read_end(syntax.upper));
        location_ = syntax.values[0]->location;
        if (TRY(ordered(bound.values)) < TRY(ordered(bound.upper))) return bound;
        return error(SqlState::kInvalidObjectDefinition,
                     "empty range bound specified for partition \"{}\"", name_)
            .detail(
                fmt::format("Specified lower bound {} is greater than or equal to upper bound {}.",
                            values_text(bound.values, key_, context_.eval().format()),
                            values_text(bound.upper, key_, context_.eval().format())))
            .at(location_);
    }

    /// Compares the modulus with those of its two neighbours in the order of the bounds.
    Status check_modulus(int modulus, int remainder) const {
        std::map<std::pair<int, int>, std::string> others;
        for (Oid oid : context_.catalog().children(parent_.oid)) {
            const RelationPtr other = context_.catalog().relation(oid);
            others[{other->partition_bound->modulus, other->partition_bound->remainder}] =
                other->name;
        }
        const auto mismatch = [&](std::string_view relation, const auto& other) {
            return Error(SqlState::kInvalidObjectDefinition,
                         "every hash partition modulus must be a factor of the next larger modulus")
                .detail(fmt::format(
                    "The new modulus {} is not {} {}, the modulus of existing partition \"{}\".",
                    modulus, relation, other->first.first, other->second));
        };
        const auto next = others.upper_bound({modulus, remainder});
        if (next != others.begin() && modulus % std::prev(next)->first.first != 0)
            return mismatch("divisible by", std::prev(next));
        if (next != others.end() && next->first.first % modulus != 0)
            return mismatch("a factor of", next);
        return {};
    }

    Result<PartitionBound> read_hash(const ast::PartitionBound& syntax) {
        if (syntax.modulus <= 0)
            return Error(SqlState::kInvalidTableDefinition,
                         "modulus for hash partition must be an integer value greater than zero");
        if (syntax.remainder >= syntax.modulus)
            return Error(SqlState::kInvalidTableDefinition,
                         "remainder for hash partition must be less than modulus");
        TRY(check_modulus(syntax.modulus, syntax.remainder));
        return PartitionBound{.modulus = syntax.modulus, .remainder = syntax.remainder};
    }

    /// Returns the key of a value of a column with a user-defined order.
    Result<std::string> dictionary_key(std::size_t position, Value value) const {
        const IndexColumn& column = key_.columns[position];
        const Oid type = column.type.oid;
        const bool by_class = compares_by_class(column, context_.catalog());
        if (!by_class && has_collated_keys(column)) {
            std::string collated;
            TRY(map_strings(type, value.as<std::string_view>(),
                            KeyRule::parse(column.sort_collation), append_comparison_key,
                            collated));
            value = Value::of<std::string_view>(column.type, collated);
        }
        const std::shared_ptr<ClassCalls> calls = TRY(class_calls_for(type));
        const Collation* collation = find_collation(class_collation(column, parent_));
        const auto precedes = [&](const Value& a, const Value& b) -> Result<bool> {
            if (by_class)
                return TRY(calls->compare(column.user_class, type, collation, a.datum(),
                                          b.datum())) < 0;
            const auto compare = TRY(comparison_of(type_info(type), false));
            return compare(a.datum(), b.datum()) < 0;
        };
        return catch_bound_failure(
            [&] { return dictionaries_[position].key_of(std::move(value), precedes); });
    }

    /// Encodes the values of the key columns as an order-preserving byte string.
    Result<std::string> ordered(std::span<const BoundValue> values) const {
        std::string key;
        for (std::size_t i = 0; i < values.size(); ++i) {
            key += static_cast<char>(values[i].kind);
            if (values[i].kind != Kind::kValue) continue;
            const Type type = key_.columns[i].type;
            const Value value = value_from_bytes(type, values[i].bytes);
            if (compares_by_class(key_.columns[i], context_.catalog()) ||
                contains_user_order(type.oid) || !type_info(type.oid).encode_key)
                key += TRY(dictionary_key(i, value));
            else if (has_collated_keys(key_.columns[i]))
                append_formed_key(key_.columns[i], value.datum(), key);
            else
                type_info(type.oid).encode_key(value.datum(), key);
        }
        return key;
    }

    Result<bool> overlap(const PartitionBound& one, const PartitionBound& other) const {
        if (key_.strategy == 'r')
            return TRY(ordered(one.values)) < TRY(ordered(other.upper)) &&
                   TRY(ordered(other.values)) < TRY(ordered(one.upper));
        if (key_.strategy == 'h') {
            const std::int32_t smaller = std::min(one.modulus, other.modulus);
            return one.remainder % smaller == other.remainder % smaller;
        }
        std::set<std::string> listed;
        for (const BoundValue& value : one.values) listed.insert(TRY(ordered({&value, 1})));
        for (const BoundValue& value : other.values)
            if (listed.contains(TRY(ordered({&value, 1})))) return true;
        return false;
    }

    const std::string_view name_;
    const RelationDescriptor& parent_;
    const PartitionKey& key_;
    StatementContext& context_;
    int location_ = -1;
    mutable std::map<std::size_t, OrderDictionary> dictionaries_;  // by position in the key
};

/// Returns `table` or one of its partitions that has a row for which the constraint of `partition` is `is_within`.
Result<RelationPtr> find_row_by_constraint(const RelationDescriptor& table,
                                           RelationDescriptor partition, bool is_within,
                                           StatementContext& context) {
    if (const RelationPtr scanned = context.catalog().relation(table.oid))
        TRY(expose_rows(scanned, partition_row_expressions(partition, *scanned, context.catalog()),
                        context));
    EmbeddedExpressions embedded;
    const std::string sql = fmt::format(
        "SELECT tableoid FROM {} t WHERE {}{} LIMIT 1",
        CatalogNames{context.catalog(), {}}.relation(table.oid), is_within ? "" : "NOT ",
        embedded.embed_partition_constraint(
            std::make_shared<RelationDescriptor>(std::move(partition)), "t"));
    const ScopedRoleSwitch owner(table.owner, context);
    std::vector<Value> row;
    if (TRY(context.internal_queries().inspect({table.oid}, sql, {}, &row, embedded)) == 0)
        return RelationPtr();
    return context.catalog().relation(static_cast<Oid>(row[0].as<std::int32_t>()));
}

/// Returns `bound` if no other partition covers a part of it.
Result<PartitionBound> check_bound_is_free(PartitionBound bound, const BoundReader& reader,
                                           const RelationDescriptor& parent,
                                           StatementContext& context) {
    for (Oid other : context.catalog().children(parent.oid))
        TRY(reader.check_apart(bound, *context.catalog().relation(other)));
    const RelationPtr rest = default_partition(parent, context.catalog());
    if (!rest || rest->server) return bound;
    TRY(lock_with_descendants(rest->oid, RelationLockMode::kAccessExclusive, context));
    RelationDescriptor added = *rest;
    added.partition_bound = bound;
    const RelationPtr holder = TRY(find_row_by_constraint(*rest, std::move(added), true, context));
    if (!holder) return bound;
    return error(SqlState::kCheckViolation,
                 "updated partition constraint for default partition \"{}\" would be violated by "
                 "some row",
                 holder->name);
}

}  // namespace

Result<RelationPtr> find_row_outside_bound(const RelationDescriptor& partition,
                                           StatementContext& context) {
    if (partition.server) return RelationPtr();
    return find_row_by_constraint(partition, partition, false, context);
}

Result<PartitionBound> validate_partition_bound(const ast::PartitionBound& syntax,
                                                std::string_view name,
                                                const RelationDescriptor& parent,
                                                StatementContext& context) {
    BoundReader reader(name, parent, context);
    return check_bound_is_free(TRY(reader.read(syntax)), reader, parent, context);
}

Result<PartitionBound> validate_partition_bound(PartitionBound bound, std::string_view name,
                                                const RelationDescriptor& parent,
                                                StatementContext& context) {
    return check_bound_is_free(std::move(bound), BoundReader(name, parent, context), parent,
                               context);
}

}  // namespace aerolith
