#include "catalog/built_in_families.h"

#include <algorithm>

namespace aerolith {

Oid built_in_family(std::string_view name, std::string_view method) {
    static constexpr struct {
        Oid oid;
        std::string_view name, method;
    } kFamilies[] = {
#include "postgresql/operator_families.def"
    };
    for (const auto& each : kFamilies)
        if (each.name == name && each.method == method) return each.oid;
    return kInvalidOid;
}

bool has_built_in_member(Oid family, const FamilyMember& member) {
    static constexpr struct {
        Oid family;
        bool is_function;
        std::int16_t number;
        Oid left, right;
    } kMembers[] = {
#include "postgresql/family_members.def"
    };
    return std::ranges::any_of(kMembers, [&](const auto& each) {
        return each.family == family && each.is_function == member.is_function &&
               each.number == member.number && each.left == member.left &&
               each.right == member.right;
    });
}

std::string_view built_in_default_class(std::string_view method, Oid type) {
    static constexpr struct {
        std::string_view name, method;
        Oid type;
    } kDefaults[] = {
#include "postgresql/default_classes.def"
    };
    for (const auto& each : kDefaults)
        if (each.method == method && each.type == type) return each.name;
    return {};
}

}  // namespace aerolith
