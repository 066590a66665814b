#include "sysviews/pg_catalog/dependency_rows.h"
#include "catalog/text_search.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {

Status DependencyRows::add(End dependent, End on, char kind) {
    row_.set("classid", dependent.class_oid).set("objid", dependent.object);
    row_.set("objsubid", dependent.column).set("refclassid", on.class_oid);
    return row_.set("refobjid", on.object)
        .set("refobjsubid", on.column)
        .set("deptype", kind)
        .emit();
}

Status DependencyRows::on_type(End dependent, Oid type) {
    return type < kFirstUserOid ? Status() : add(dependent, {kClassOfTypes, type});
}

Status DependencyRows::on_collation(End dependent, std::string_view name) {
    if (name.empty() || name == "default" || name == "C" || name == "POSIX") return {};
    const Collation* collation = find_collation(name);
    return collation ? add(dependent, {kClassOfCollations, collation->oid}) : Status();
}

Status DependencyRows::on_trees(End dependent, const std::vector<StoredTree>& trees,
                                Oid own_table) {
    std::set<ObjectUse> uses;
    std::set<std::string_view> collations;
    // A rule refers to its table through OLD and NEW.
    if (dependent.class_oid == kClassOfRules) uses.insert({own_table});
    for (const StoredTree& tree : trees) {
        if (!tree) continue;
        collations.insert(tree->collations.begin(), tree->collations.end());
        for (const ObjectUse& use : tree->uses)
            uses.insert({use.object == kOwnRow ? own_table : use.object, use.column});
    }
    for (const ObjectUse& use : uses) {
        const auto next = uses.upper_bound(use);
        const bool has_columns =
            use.column == 0 && next != uses.end() && next->object == use.object;
        if (use.object == kInvalidOid || use.object == dependent.object || has_columns) continue;
        TRY(add(dependent, {class_of(use), use.object, use.column}));
    }
    for (std::string_view name : collations) TRY(on_collation(dependent, name));
    return {};
}

Oid DependencyRows::class_of(const ObjectUse& use) const {
    const Oid oid = use.object;
    if (use.column != 0 || catalog.relation(oid) || catalog.listed_index(oid).index ||
        VirtualTables::find(oid))
        return kClassOfRelations;
    if (find_type(oid)) return kClassOfTypes;
    if (const Oid listed_in = catalog.catalog_of(oid)) return listed_in;
    if (oid >= kFirstUserOid) return kClassOfConstraints;
    if (text_search_head(fts::kRegconfig, oid, catalog)) return ConfigurationDescriptor::kCatalog;
    if (text_search_head(fts::kRegdictionary, oid, catalog)) return DictionaryDescriptor::kCatalog;
    return kClassOfProcedures;
}

}  // namespace aerolith
