#include "executor/rows/opaque_key.h"

#include <numeric>
#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "catalog/key_equality.h"
#include "catalog/support_call.h"
#include "catalog/value_bytes.h"
#include "executor/rows/entry_value.h"
#include "functions/registry.h"
#include "planner/bind/coerce.h"
#include "types/range/user_order.h"
#include "types/text/collation.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

const ScalarFunction* built_in_key_comparison(const TypeInfo& type) {
    return Registry::instance()
        .scalars(type.is_array()    ? "btarraycmp"
                 : type.kind == 'e' ? "enum_cmp"
                 : type.kind == 'r' ? "range_cmp"
                 : type.kind == 'm' ? "multirange_cmp"
                                    : "btrecordcmp")
        .front();
}

Result<const ScalarFunction*> opaque_class_comparison(const OperatorClassDescriptor& of,
                                                      const IndexColumn& column,
                                                      const Catalog& catalog) {
    const ScalarFunction* function = catalog.function(class_member(of, true, 1, catalog));
    const auto accepts = [&](Oid argument) {
        return is_class_operand(column.type.oid, argument, catalog);
    };
    if (!function || !std::ranges::all_of(function->signature.arguments, accepts))
        return error(SqlState::kUndefinedFunction,
                     "operator class \"{}\" has no comparison function for type {}", of.name,
                     format_type({of.type}));
    return function;
}

}  // namespace

void append_opaque_values(const IndexDescriptor& index, std::span<const std::int16_t> live,
                          const Chunk& rows, std::size_t row, const std::vector<Value>& computed,
                          std::string& out) {
    std::size_t next = 0;
    for (const IndexColumn& column : index.columns) {
        next += column.number == 0;
        if (!is_opaque(column)) continue;
        const auto position = std::ranges::find(live, column.number) - live.begin();
        const Value value =
            column.number == 0 ? computed[next - 1] : rows.columns.begin()[position].value(row);
        const std::string bytes = value.is_null() ? std::string() : value_bytes(value);
        EntryValue::append_column(0, {value.is_null(), bytes}, out);
    }
}

Result<OpaqueEntry> OpaqueEntry::decode(const IndexDescriptor& index, std::string_view key,
                                        std::string_view value) {
    EntryValue stored = TRY(EntryValue::decode(key, value));
    OpaqueEntry entry{key.substr(0, key.size() - stored.row.size()), {}};
    if (stored.columns.empty()) return entry;
    for (const IndexColumn& column : index.columns) {
        if (!is_opaque(column)) continue;
        const auto [number, field] = TRY(EntryValue::take_column(stored.columns));
        if (number != 0) return OpaqueEntry{entry.group, {}};
        entry.key.push_back(field.is_null ? Value::null(column.type)
                                          : value_from_bytes(column.type, field.bytes));
    }
    return entry;
}

Result<OpaqueKeyOrder> OpaqueKeyOrder::of(const IndexDescriptor& index, ExecContext& context) {
    const Catalog& catalog = *context.session.catalog;
    OpaqueKeyOrder order;
    order.eval_ = &context.eval;
    for (const IndexColumn& column : index.columns) {
        if (!is_opaque(column)) continue;
        const Type base = base_type(column.type);
        const KeyRule rule = KeyRule::parse(column.sort_collation);
        if (!column.user_class) {
            order.columns_.push_back({built_in_key_comparison(type_info(base.oid)), base, rule});
            continue;
        }
        const auto chosen = operator_class_by_oid(column.user_class, catalog);
        if (!chosen)
            return error(SqlState::kUndefinedObject,
                         "an operator class of index \"{}\" does not exist", index.name);
        const ScalarFunction* function = TRY(opaque_class_comparison(*chosen, column, catalog));
        order.columns_.push_back({function, support_operand_type(*function, base.oid), rule});
    }
    return order;
}

Vector OpaqueKeyOrder::compare(std::size_t column, std::span<const OpaqueKey> others,
                               std::span<const std::size_t> positions, const OpaqueKey& key) const {
    const auto& [function, type, rule] = columns_[column];
    const std::size_t count = positions.size();
    Vector operands[] = {Vector(type, count), Vector(type, count)};
    for (std::size_t i = 0; i < count; ++i) {
        operands[0].set(i, others[positions[i]][column].datum());
        operands[1].set(i, key[column].datum());
    }
    Vector signs({type_oid::kInt4}, count);
    Status called = eval_->check_interrupts();
    if (called.ok())
        called = call_support_function(*function, rule, *eval_, operands, count, signs);
    for (std::size_t i = 0; called.ok() && i < count; ++i)
        if (signs.is_null(i))
            called = error(SqlState::kNullValueNotAllowed, "comparison function {} returned NULL",
                           function->signature.name);
    if (!called.ok()) throw BoundOrderFailure{{called.take_error()}};
    return signs;
}

bool OpaqueKeyOrder::operator()(const OpaqueKey& left, const OpaqueKey& right) const {
    constexpr std::size_t kOnly[] = {0};
    for (std::size_t column = 0; column < columns_.size(); ++column) {
        // The keys of a group have their NULLs in the same columns.
        if (left[column].is_null()) continue;
        const int sign = compare(column, {&left, 1}, kOnly, right).at(0).as<std::int32_t>();
        if (sign != 0) return sign < 0;
    }
    return false;
}

std::vector<std::size_t> OpaqueKeyOrder::find_equal(std::span<const OpaqueKey> others,
                                                    const OpaqueKey& key) const {
    std::vector<std::size_t> equal(others.size());
    std::iota(equal.begin(), equal.end(), std::size_t{0});
    for (std::size_t column = 0; column < columns_.size() && !equal.empty(); ++column) {
        if (key[column].is_null()) continue;
        const Vector signs = compare(column, others, equal, key);
        std::size_t kept = 0;
        for (std::size_t i = 0; i < equal.size(); ++i)
            if (signs.at(i).as<std::int32_t>() == 0) equal[kept++] = equal[i];
        equal.resize(kept);
    }
    return equal;
}

}  // namespace aerolith
