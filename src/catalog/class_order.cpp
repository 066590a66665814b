#include "catalog/class_order.h"

#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "functions/registry.h"

namespace aerolith {

bool has_built_in_order(const OperatorClassDescriptor& of, Oid type, const Catalog& catalog) {
    if (!shares_built_in_order(type, of.type)) return false;
    const ScalarFunction* function =
        Registry::instance().scalar(class_member(of, true, 1, catalog));
    if (!function || function->signature.arguments != std::vector{of.type, of.type}) return false;
    const std::string_view name = function->signature.name;
    return name.ends_with("cmp") && !name.ends_with("pattern_cmp") && !name.ends_with("imagecmp");
}

bool compares_by_class(const IndexColumn& key, const Catalog& catalog) {
    const auto chosen = operator_class_by_oid(key.user_class, catalog);
    return chosen && !has_built_in_order(*chosen, key.type.oid, catalog);
}

std::string class_collation(const IndexColumn& key, const RelationDescriptor& table) {
    if (type_info(key.type.oid).collation == kInvalidOid) return {};
    if (!key.sort_collation.empty()) return key.sort_collation;
    return key.collation.empty() && key.number > 0 ? table.column(key.number).collation
                                                   : key.collation;
}

DefaultClasses default_classes_in(const Catalog& catalog) {
    DefaultClasses classes;
    for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>()) {
        if (!each->is_default) continue;
        if (each->method == "btree") classes[{each->type, ClassMethod::kBtree}] = oid;
        if (each->method == "hash") classes[{each->type, ClassMethod::kHash}] = oid;
    }
    return classes;
}

}  // namespace aerolith
