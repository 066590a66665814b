#include "catalog/class_members.h"
#include "catalog/object_parts.h"
#include "catalog/user_index_methods.h"
#include "functions/registry.h"

namespace aerolith {

std::vector<FamilyMember> members_of_class(const OperatorClassDescriptor& of,
                                           const Catalog& catalog) {
    std::vector<FamilyMember> members = of.members;
    if (const auto family = catalog.objects<OperatorFamilyDescriptor>().find(of.family))
        for (const FamilyMember& each : family->members)
            if (member_exists(each, catalog)) members.push_back(each);
    return members;
}

Oid class_member(const OperatorClassDescriptor& of, bool is_function, int number,
                 const Catalog& catalog) {
    for (const FamilyMember& each : members_of_class(of, catalog))
        if (each.is_function == is_function && each.number == number && each.left == of.type &&
            each.right == of.type)
            return each.object;
    return kInvalidOid;
}

const OperatorSpec* class_operator(const OperatorClassDescriptor& of, int strategy,
                                   const Catalog& catalog) {
    const Oid member = class_member(of, false, strategy, catalog);
    if (const auto user_defined = catalog.operators().find(member)) return &user_defined->spec;
    const std::span<const OperatorSpec> built_in = Registry::instance().all_operators();
    const auto found = std::ranges::find(built_in, member, &OperatorSpec::oid);
    return found == built_in.end() ? nullptr : &*found;
}

bool has_built_in_equality(const OperatorClassDescriptor& of, const Catalog& catalog) {
    const OperatorSpec* equals = Registry::instance().find_operator("=", of.type, of.type);
    const OperatorSpec* member =
        class_operator(of, base_index_method(of.method, catalog) == "btree" ? 3 : 1, catalog);
    return equals && member && member->function == equals->function;
}

}  // namespace aerolith
