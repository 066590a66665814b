#include "sysviews/pg_catalog/dependency_rows.h"
#include "catalog/text_search.h"
#include "planner/deparse/stored_sql.h"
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

Status DependencyRows::on_uses(End dependent, std::set<ObjectUse> uses, std::string_view sql) {
    for (const ObjectUse& use : std::set(uses)) {
        if (use.column != 0) uses.erase({use.relation, 0});
        const auto cast = catalog.casts().find(use.relation);
        if (!cast) continue;
        // A cast counts as a call of its function, which stands for the type that it gives.
        uses.erase(use);
        if (cast->spec.function < kFirstUserOid) continue;
        uses.insert({cast->spec.function, 0});
        const std::string constant = "'::" + CatalogNames{catalog, {}}.type({cast->spec.target});
        if (sql.find(constant) == sql.npos) uses.erase({cast->spec.target, 0});
    }
    for (const auto& [object, column] : uses) {
        const Oid listed_in =
            catalog.relation_of_type(object) ? kClassOfTypes : catalog.catalog_of(object);
        TRY(add(dependent, {listed_in ? listed_in : kClassOfRelations, object, column}));
    }
    return on_built_ins(dependent, sql);
}

/// They are not among the stored uses. Canonical SQL spells them in one way, which saves binding
/// every view.
Status DependencyRows::on_built_ins(End dependent, std::string_view sql) {
    constexpr std::string_view kCollate = " COLLATE \"", kConfiguration = "'::regconfig";
    std::set<std::string_view> collations, configurations;
    for (std::size_t at = 0; (at = sql.find(kCollate, at)) != sql.npos;) {
        at += kCollate.size();
        collations.insert(sql.substr(at, sql.find('"', at) - at));
    }
    for (std::size_t at = 0; (at = sql.find(kConfiguration, at + 1)) != sql.npos;) {
        const std::size_t begin = sql.rfind('\'', at - 1) + 1;
        configurations.insert(sql.substr(begin, at - begin));
    }
    for (std::string_view name : collations) TRY(on_collation(dependent, name));
    for (std::string_view name : configurations) {
        constexpr std::string_view kSchema = "pg_catalog.";
        if (name.starts_with(kSchema)) name.remove_prefix(kSchema.size());
        const Oid oid = find_text_search_object(fts::kRegconfig, "pg_catalog", name, catalog, {});
        if (oid >= kFirstCatalogType) TRY(add(dependent, {ConfigurationDescriptor::kCatalog, oid}));
    }
    return {};
}

std::set<ObjectUse> DependencyRows::uses_in(std::string_view sql, const RelationDescriptor* table) {
    if (sql.empty()) return {};
    BindEnvironment binding = session.bind_environment();
    const CatalogNames names{catalog, {}};
    const Result<StoredSql> stored =
        print_expression(sql, table, ExprPlace::kOther, binding, {names, session.eval().format()});
    // Who may not use them still reads the other rows.
    return stored.ok() ? stored->uses : std::set<ObjectUse>();
}

Status DependencyRows::on_objects_in(End dependent, std::string_view sql,
                                     const RelationDescriptor* table) {
    // They are stored with their schemas, so most expressions need not be parsed.
    if (sql.find('.') == sql.npos) return on_built_ins(dependent, sql);
    std::set<ObjectUse> uses = uses_in(sql, table);
    if (table)
        std::erase_if(uses, [&](const ObjectUse& use) { return use.relation == table->oid; });
    return on_uses(dependent, std::move(uses), sql);
}

std::set<std::int16_t> DependencyRows::columns_in(std::string_view sql,
                                                  const RelationDescriptor& table) {
    std::set<std::int16_t> columns;
    for (const ObjectUse& use : uses_in(sql, &table))
        if (use.relation == table.oid && use.column != 0) columns.insert(use.column);
    return columns;
}

}  // namespace aerolith
