#include "planner/bind/polymorphic.h"

#include <algorithm>

#include "functions/registry.h"
#include "planner/bind/coerce.h"
#include "types/range/range_type_info.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

/// Resolution of polymorphic pseudo-types in a call.
namespace aerolith {

bool is_polymorphic(Oid oid) {
    return oid == type_oid::kAnyElement || oid == type_oid::kAnyArray ||
           oid == type_oid::kAnyNonArray || oid == type_oid::kAnyCompatible ||
           oid == type_oid::kAnyCompatibleArray || oid == type_oid::kAnyCompatibleNonArray ||
           is_any_range(oid) || oid == kAnyEnum;
}

bool is_any_range(Oid oid) {
    return oid == kAnyRange || oid == kAnyMultirange || oid == kAnyCompatibleRange ||
           oid == kAnyCompatibleMultirange;
}

Status check_polymorphic_result(Oid result, std::span<const Oid> inputs) {
    if (!is_polymorphic(result)) return {};
    std::vector<Oid> family{
        type_oid::kAnyElement, type_oid::kAnyArray, type_oid::kAnyNonArray, kAnyEnum, kAnyRange,
        kAnyMultirange};
    if (std::ranges::count(family, result) == 0)
        family = {type_oid::kAnyCompatible, type_oid::kAnyCompatibleArray,
                  type_oid::kAnyCompatibleNonArray, kAnyCompatibleRange, kAnyCompatibleMultirange};
    std::erase_if(family, [&](Oid type) { return is_any_range(result) && !is_any_range(type); });
    if (std::ranges::find_first_of(inputs, family) != inputs.end()) return {};
    std::string names;
    for (Oid type : family)
        names += type == family.back() ? "or " + format_type({type})
                                       : format_type({type}) + (family.size() > 2 ? ", " : " ");
    return Error(SqlState::kInvalidFunctionDefinition, "cannot determine result data type")
        .detail(fmt::format("A result of type {} requires at least one input of type {}.",
                            format_type({result}), names));
}

bool is_range_like(Oid type, Oid any) {
    const RangeTypeInfo* facts = find_range_type(type);
    return facts && type == (any == kAnyRange || any == kAnyCompatibleRange ? facts->range
                                                                            : facts->multirange);
}

namespace {

/// Resolves the pseudo-types `range` and `multirange`, and sets `element` to their subtype.
bool resolve_ranges(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual, Oid range,
                    Oid multirange, Oid& element) {
    auto is_any = [&](Oid type) { return type == range || type == multirange; };
    if (std::ranges::none_of(declared, is_any)) return true;
    const RangeTypeInfo* facts = nullptr;
    for (std::size_t i = 0; i < declared.size(); ++i) {
        if (!is_any(declared[i]) || actual[i] == type_oid::kUnknown) continue;
        const RangeTypeInfo* seen = find_range_type(actual[i]);
        if (!is_range_like(actual[i], declared[i]) || (facts && facts->range != seen->range))
            return false;
        facts = seen;
    }
    if (!facts) return false;
    auto replace = [&](Oid& type) {
        if (is_any(type)) type = type == range ? facts->range : facts->multirange;
    };
    for (Oid& type : declared) replace(type);
    replace(result);
    element = facts->element;
    return true;
}

/// Resolves anyenum, which is anyelement restricted to enum types.
bool resolve_enums(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual,
                   Oid& element) {
    if (std::ranges::find(declared, kAnyEnum) == declared.end()) return true;
    for (std::size_t i = 0; i < declared.size(); ++i) {
        if (declared[i] != kAnyEnum || actual[i] == type_oid::kUnknown) continue;
        if (type_info(actual[i]).kind != 'e' || (element && element != actual[i])) return false;
        element = actual[i];
    }
    if (!element) return false;
    std::ranges::replace(declared, kAnyEnum, element);
    if (result == kAnyEnum) result = element;
    return true;
}

bool casts_implicitly(Oid from, Oid to) {
    const CastSpec* cast = Registry::instance().find_cast(from, to);
    return cast && cast->context == CastContext::kImplicit;
}

/// Resolves one family of pseudo-types (anyelement or anycompatible). `element` is the element type if it is already
/// determined.
bool resolve_family(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual,
                    Oid element_oid, Oid array_oid, Oid nonarray_oid, bool compatible,
                    Oid element = kInvalidOid) {
    const bool is_settled = element != kInvalidOid;
    bool used = is_settled;
    for (std::size_t i = 0; i < declared.size(); ++i) {
        if (declared[i] != element_oid && declared[i] != array_oid && declared[i] != nonarray_oid)
            continue;
        used = true;
        if (actual[i] == type_oid::kUnknown) continue;
        Oid seen = declared[i] == array_oid ? type_info(actual[i]).element : actual[i];
        const bool is_array = type_info(actual[i]).category == 'A';
        if (seen == kInvalidOid || (is_array && declared[i] == nonarray_oid)) return false;
        if (element == kInvalidOid || element == seen) {
            element = seen;
            continue;
        }
        // The caller has replaced a domain by its base type, but the subtype of a range can be that domain.
        if (is_settled && declared[i] != array_oid && base_type({element}).oid == seen) continue;
        if (!compatible) return false;
        if (!is_settled) element = base_type({element}).oid;
        seen = base_type({seen}).oid;
        if (element == seen) continue;
        if (type_info(element).category != type_info(seen).category) return false;
        // The earlier type wins if the casts go both ways, as between text and name.
        if (casts_implicitly(seen, element)) continue;
        if (is_settled || !casts_implicitly(element, seen)) return false;
        element = seen;
    }
    if (!used) return true;
    if (element == kInvalidOid) {
        // Only unknown literals: anyelement stays undetermined, anycompatible is text.
        if (!compatible) return false;
        element = type_oid::kText;
    }
    Oid array = type_info(element).array;
    // A literal that is compared with an int2vector has the syntax of that type.
    if (!compatible && !is_polymorphic(result) && actual.size() == 2 &&
        element == type_oid::kInt2 && std::ranges::count(actual, type_oid::kUnknown) == 1 &&
        std::ranges::count(actual, type_oid::kInt2Vector) == 1)
        array = type_oid::kInt2Vector;
    auto replace = [&](Oid& oid) {
        if (oid == element_oid || oid == nonarray_oid)
            oid = element;
        else if (oid == array_oid)
            oid = array;
        return oid != kInvalidOid;
    };
    for (Oid& oid : declared) {
        if (!replace(oid)) return false;
    }
    return replace(result);
}

}  // namespace

Oid resolved_polymorphic_type(Oid declared, std::span<const Oid> parameters,
                              std::span<const Oid> actual) {
    if (!is_polymorphic(declared) || parameters.size() != actual.size()) return declared;
    std::vector<Oid> types(parameters.begin(), parameters.end());
    Oid settled = declared;
    return resolve_polymorphic(types, settled, actual) ? settled : declared;
}

bool resolve_polymorphic(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual) {
    Oid element = kInvalidOid, common = kInvalidOid;
    return resolve_ranges(declared, result, actual, kAnyRange, kAnyMultirange, element) &&
           resolve_ranges(declared, result, actual, kAnyCompatibleRange, kAnyCompatibleMultirange,
                          common) &&
           resolve_enums(declared, result, actual, element) &&
           resolve_family(declared, result, actual, type_oid::kAnyElement, type_oid::kAnyArray,
                          type_oid::kAnyNonArray, false, element) &&
           resolve_family(declared, result, actual, type_oid::kAnyCompatible,
                          type_oid::kAnyCompatibleArray, type_oid::kAnyCompatibleNonArray, true,
                          common);
}

}  // namespace aerolith
