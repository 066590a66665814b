#include "catalog/support_call.h"

#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the keys that a built-in function needs instead of strings, or null if it ignores collations.
StringMapper support_key_mapper(std::string_view function) {
    for (const std::string_view name :
         {"bttextcmp", "bpcharcmp", "btnamecmp", "btarraycmp", "btrecordcmp", "citext_cmp"})
        if (function == name) return append_comparison_key;
    for (const std::string_view prefix : {"hashtext", "hashbpchar", "hash_array", "hash_record"})
        if (function.starts_with(prefix)) return append_hash_key;
    return nullptr;
}

Result<Vector> support_keys(const Vector& values, std::size_t count, const KeyRule& rule,
                            const StringMapper& map) {
    Vector keys(values.type(), count);
    for (std::size_t row = 0; row < count; ++row) {
        std::string key;
        TRY(map_strings(values.type().oid, values.at(row).as<std::string_view>(), rule, map, key));
        keys.set(row, Datum::of<std::string_view>(key));
    }
    return keys;
}

}  // namespace

Type support_operand_type(const ScalarFunction& function, Oid type) {
    const Oid declared = function.signature.arguments[0];
    if (declared == type_oid::kAnyArray && base_type({type}).oid == type_oid::kOidVector)
        return {type_info(type_oid::kOid).array};
    return type_info(declared).kind == 'p' ? base_type({type}) : Type{declared};
}

KeyRule support_key_rule(Oid type, const Collation* collation, const Catalog& catalog) {
    if (!type_info(type).collation) return {};
    if (!collation) collation = domain_collation(type);
    if (!collation && type_info(type).collation == type_info(type_oid::kName).collation)
        return {find_collation("C")};
    return {collation && collation->provider != 'd' ? collation : catalog.default_collation()};
}

Status call_support_function(const ScalarFunction& function, const KeyRule& rule,
                             EvalContext& context, std::span<Vector> operands, std::size_t count,
                             Vector& out) {
    const Routine* routine = function.routine;
    if (routine && !routine->native) {
        // PostgreSQL derives the collations of a BEGIN ATOMIC body when the function is created.
        if (rule.collation && !routine->descriptor.standard_body)
            return call_function(routine->with_collation(*rule.collation).scalar, context, operands,
                                 count, out);
    } else if (rule.collation || !rule.fields.empty()) {
        const StringMapper map = support_key_mapper(function.signature.name);
        for (Vector& operand : operands)
            if (map && operand.physical() == Physical::kBytes)
                operand = TRY(support_keys(operand, count, rule, map));
    }
    return call_function(function, context, operands, count, out);
}

}  // namespace aerolith
