#include "catalog/built_in_access.h"
#include "catalog/index_methods.h"
#include "catalog/languages.h"
#include "catalog/object_parts.h"
#include "catalog/view_rule.h"
#include "ddl/access/default_privileges.h"
#include "ddl/extensions/extension.h"
#include "functions/registry.h"
#include "sysviews/facts.h"
#include "sysviews/pg_catalog/dependency_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Adds the dependencies that all kinds of objects have: on their schema and on the objects in `needs`.
Status add_needs(DependencyRows& rows, Oid class_oid, const ObjectHead& object,
                 const std::vector<Oid>& needs) {
    const DependencyRows::End self{class_oid, object.oid};
    if (object.schema != kInvalidOid) TRY(rows.add(self, {kClassOfSchemas, object.schema}));
    for (Oid needed : std::set(needs.begin(), needs.end())) {
        if (needed < kFirstCatalogType) continue;
        if (class_oid == ConfigurationDescriptor::kCatalog)
            TRY(rows.add(self, {DictionaryDescriptor::kCatalog, needed}));
        else if (find_type(needed))
            TRY(rows.on_type(self, needed));
        else if (const Oid listed_in = rows.catalog.catalog_of(needed))
            TRY(rows.add(self, {listed_in, needed}));
    }
    return {};
}

Status add_dependencies(DependencyRows& rows, const FunctionDescriptor& function) {
    const DependencyRows::End self{kClassOfProcedures, function.oid};
    std::set<Oid> types{function.result};
    for (const FunctionParameter& parameter : function.parameters) types.insert(parameter.type);
    for (Oid type : types) TRY(rows.on_type(self, type));
    if (language_of(function).oid == kPlpgsqlLanguage && !function.user_language &&
        has_plpgsql(rows.session))
        TRY(rows.add(self, {kClassOfLanguages, kPlpgsqlLanguage}));
    return rows.on_trees(self, function.trees());
}

Status add_dependencies(DependencyRows& rows, const TypeDescriptor& type) {
    const DependencyRows::End self{kClassOfTypes, type.oid};
    TRY(rows.add({kClassOfTypes, type.array}, self, 'i'));
    if (type.kind == 'd') TRY(rows.on_type(self, type.base.oid));
    if (const Oid collation = user_collation_oid(type.collation); collation && type.range)
        TRY(rows.add(self, {CollationDescriptor::kCatalog, collation}));
    if (type.range)
        for (Oid part : type.range->parts)
            TRY(rows.add({rows.catalog.catalog_of(part), part}, self, 'i'));
    for (const DomainCheck& check : type.checks) {
        TRY(rows.add({kClassOfConstraints, check.oid}, self, 'a'));
        TRY(rows.on_trees({kClassOfConstraints, check.oid}, {check.condition}));
    }
    if (type.relation) TRY(rows.add({kClassOfRelations, type.relation}, self, 'i'));
    for (const ColumnDescriptor& attribute : type.attributes)
        if (!attribute.dropped)
            TRY(rows.on_type({kClassOfRelations, type.relation, attribute.number},
                             attribute.type.oid));
    return rows.on_trees(self, {type.default_value});
}

Status add_attachment(DependencyRows& rows, const AttachedDescriptor auto& object) {
    const DependencyRows::End self{object.kCatalog, object.oid};
    std::set<std::int16_t> columns = object.table_columns();
    if (columns.empty()) columns.insert(0);
    for (const std::int16_t column : columns)
        TRY(rows.add(self, {kClassOfRelations, object.table, column}, 'a'));
    if constexpr (requires { object.needed_columns(); })
        for (const std::int16_t column : object.needed_columns())
            TRY(rows.add(self, {kClassOfRelations, object.table, column}));
    return rows.on_trees(self, object.trees());
}

Status add_subordination(DependencyRows& rows, const SubordinateDescriptor auto& object) {
    for (const Oid whole : object.dropped_with())
        TRY(rows.add(
            {object.kCatalog, object.oid},
            {rows.catalog.schema(whole) ? kClassOfSchemas : rows.catalog.catalog_of(whole), whole},
            'a'));
    return {};
}

/// Returns the system table that lists an object that DEPENDS ON EXTENSION, or kInvalidOid if it has been dropped.
Oid class_of_dependent(Oid object, const Catalog& catalog) {
    if (catalog.relation(object) || catalog.index(object).index) return kClassOfRelations;
    if (const Oid listed_in = catalog.catalog_of(object)) return listed_in;
    return table_of_object(object, catalog) ? kClassOfTriggers : kInvalidOid;
}

Status add_dependencies(DependencyRows& rows, const ExtensionDescriptor& extension) {
    const DependencyRows::End self{kClassOfExtensions, extension.oid};
    TRY(rows.add(self, {kClassOfSchemas, extension.schema}));
    for (const std::string& name : extension.required)
        if (const ExtensionDescriptor* required = find_extension(name, rows.session))
            TRY(rows.add(self, {kClassOfExtensions, required->oid}));
    for (Oid member : extension.members) {
        const Oid listed_in = rows.catalog.relation(member) ? kClassOfRelations
                              : rows.catalog.schema(member) ? kClassOfSchemas
                                                            : rows.catalog.catalog_of(member);
        TRY(rows.add({listed_in, member}, self, 'e'));
    }
    constexpr Oid kClassOfAccessMethods = 2601;
    for (const IndexMethod& method : index_methods())
        if (method.extension == extension.name)
            TRY(rows.add({kClassOfAccessMethods, method.oid}, self, 'e'));
    for (Oid object : extension.dependents)
        if (const Oid listed_in = class_of_dependent(object, rows.catalog))
            TRY(rows.add({listed_in, object}, self, 'x'));
    for (const OperatorClass& each : classes_of(extension)) {
        TRY(rows.add({kClassOfOperatorClasses, each.oid}, self, 'e'));
        TRY(rows.add({kClassOfOperatorFamilies, each.family()}, self, 'e'));
    }
    return {};
}

Status add_plpgsql_members(DependencyRows& rows) {
    if (!has_plpgsql(rows.session)) return {};
    const DependencyRows::End extension{kClassOfExtensions, kPlpgsqlExtension};
    for (Oid function : {kPlpgsqlCallHandler, kPlpgsqlInlineHandler, kPlpgsqlValidator})
        TRY(rows.add({kClassOfProcedures, function}, extension, 'e'));
    return rows.add({kClassOfLanguages, kPlpgsqlLanguage}, extension, 'e');
}

/// Makes the schema `aerolith` a member of an extension, so that pg_dump does not dump it.
Status add_own_schema(DependencyRows& rows) {
    const DependencyRows::End extension{kClassOfExtensions, extension_of_server(rows.session)};
    TRY(rows.add({kClassOfSchemas, kAerolithSchema}, extension, 'e'));
    for (const BuiltInFunction& function : built_in_functions())
        if (function.schema() == kAerolithSchema)
            TRY(rows.add({kClassOfProcedures, function.oid}, extension, 'e'));
    return {};
}

/// The functions of information_schema are the only built-in functions for which dependencies are recorded.
Status add_system_calls(DependencyRows& rows) {
    constexpr Oid kCharacterLength = 15922, kOctetLength = 15923;
    TRY(rows.add({kClassOfProcedures, kOctetLength}, {kClassOfProcedures, kCharacterLength}));
    for (const VirtualTable& view : VirtualTables::all()) {
        if (view.view_sql.find("_pg_") == std::string::npos) continue;
        const DependencyRows::End rule{kClassOfRules, rule_of_view(view.oid)};
        TRY(rows.add(rule, {kClassOfRelations, view.oid}, 'i'));
        for (const ScalarFunction& function : Registry::instance().all_scalars()) {
            if (function.signature.schema != "information_schema" ||
                view.view_sql.find(function.signature.name) == std::string::npos)
                continue;
            TRY(rows.add(rule, {kClassOfProcedures, function.spec->oid}));
        }
    }
    return {};
}

}  // namespace

Status produce_pg_depend(SystemViewContext& context, RowBuilder& row) {
    DependencyRows rows(context.session, row);
    const Catalog& catalog = rows.catalog;
    TRY(add_system_calls(rows));
    TRY(add_plpgsql_members(rows));
    TRY(add_own_schema(rows));
    TRY(add_family_members(rows));
    for (const ExtensionDescriptor& extension : extensions_of(context.session))
        TRY(add_dependencies(rows, extension));
    for (const auto& [oid, relation] : catalog.relations()) TRY(add_dependencies(rows, relation));
    for (const auto& [oid, routine] : catalog.routines())
        TRY(add_dependencies(rows, routine->descriptor));
    for (const auto& [oid, type] : catalog.types()) TRY(add_dependencies(rows, *type));
    for (const DefaultAcl& entry : default_acls(context.session))
        if (entry.schema)
            TRY(rows.add({kClassOfDefaultAcls, entry.oid}, {kClassOfSchemas, entry.schema}, 'a'));
    Status emitted;
    catalog.for_each_object([&]<class Descriptor>(const Descriptor& object) {
        if (std::is_same_v<Descriptor, OperatorFamilyDescriptor> && object.oid < kFirstUserOid)
            return;
        if constexpr (AttachedDescriptor<Descriptor>)
            if (emitted.ok()) emitted = add_attachment(rows, object);
        if constexpr (SubordinateDescriptor<Descriptor>)
            if (emitted.ok()) emitted = add_subordination(rows, object);
        if (emitted.ok()) emitted = add_needs(rows, object.kCatalog, object, object.needs());
    });
    return emitted;
}

}  // namespace aerolith
