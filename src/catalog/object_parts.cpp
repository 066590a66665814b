#include "catalog/object_parts.h"

#include "catalog/references.h"
#include "catalog/table_objects.h"

namespace aerolith {

TypePtr creating_type(Oid object, const Catalog& catalog) {
    Oid type = object;
    if (const RoutinePtr routine = catalog.routines().find(object))
        type = routine->descriptor.result;
    if (const auto cast = catalog.objects<CastDescriptor>().find(object)) type = cast->spec.source;
    const TypePtr found = catalog.types().find(type);
    const TypePtr range =
        found && found->range ? catalog.types().find(found->range->range) : nullptr;
    return range && std::ranges::count(range->range->parts, object) > 0 ? range : nullptr;
}

bool member_exists(const FamilyMember& member, const Catalog& catalog) {
    return std::ranges::all_of(
        std::array{member.left, member.right, member.object, member.sort_family}, [&](Oid oid) {
            return oid < kFirstUserOid || descriptor_for(oid, catalog) != kInvalidOid;
        });
}

RelationPtr table_of_object(Oid object, const Catalog& catalog) {
    RelationPtr found = catalog.index(object).table;
    for (const auto& entry : catalog.relations())
        for_each_table_object(*entry.second, [&](const auto& each) {
            if (each.oid == object) found = entry.second;
        });
    return found;
}

}  // namespace aerolith
