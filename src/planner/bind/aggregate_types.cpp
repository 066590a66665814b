#include "planner/bind/aggregate_types.h"

#include "planner/bind/coerce.h"
#include "planner/bind/polymorphic.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// An approximate check that suffices for validating a definition. Each call is resolved again with its concrete types.
Oid result_for_polymorphic(const Signature& function, std::span<const Oid> arguments,
                           const Catalog& catalog) {
    Oid result = function.result;
    bool has_fixed = false, has_open = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const Oid declared = function.arguments[i], given = arguments[i];
        if (!is_polymorphic(declared)) {
            if (!is_binary_coercible(given, declared, catalog)) return kInvalidOid;
            continue;
        }
        if (is_any_array(declared) && !is_any_array(given) && type_info(given).category != 'A')
            return kInvalidOid;
        (is_polymorphic(given) ? has_open : has_fixed) = true;
        if (declared == function.result) result = given;
    }
    return has_fixed && has_open ? kInvalidOid : result;
}

}  // namespace

Oid result_for_arguments(const Signature& function, std::span<const Oid> arguments,
                         const Catalog& catalog) {
    if (function.arguments.size() != arguments.size()) return kInvalidOid;
    if (std::ranges::any_of(arguments, is_polymorphic))
        return result_for_polymorphic(function, arguments, catalog);
    std::vector<Oid> declared = function.arguments;
    Oid result = function.result;
    if (!resolve_polymorphic(declared, result, arguments)) return kInvalidOid;
    for (std::size_t i = 0; i < arguments.size(); ++i)
        if (!is_binary_coercible(arguments[i], declared[i], catalog)) return kInvalidOid;
    return result;
}

}  // namespace aerolith
