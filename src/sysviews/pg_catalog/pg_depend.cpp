#include <set>

#include "executor/statements/column_readers.h"
#include "executor/statements/extension.h"
#include "functions/registry.h"
#include "planner/deparse/stored_sql.h"
#include "session/system_view_context.h"
#include "sysviews/facts.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/referenced_index.h"
#include "sysviews/row_builder.h"
#include "sysviews/rules.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

struct Dependency {
    Oid class_oid, object, on;
    std::int16_t on_column;
    char kind;
    Oid on_class = kClassOfRelations;
};

Status emit_dependency(RowBuilder& row, const Dependency& dependency) {
    row.set("classid", dependency.class_oid)
        .set("objid", dependency.object)
        .set("refclassid", dependency.on_class);
    return row.set("refobjid", dependency.on)
        .set("refobjsubid", dependency.on_column)
        .set("deptype", dependency.kind)
        .emit();
}

/// An object that stored SQL names, with the catalog that it is in.
Dependency use_of(const Catalog& catalog, Oid class_oid, Oid object, const ObjectUse& use) {
    const Oid on_class = catalog.catalog_of(use.relation);
    return {class_oid,  object, use.relation,
            use.column, 'n',    on_class ? on_class : kClassOfRelations};
}

/// Built-in types need no mention; one of arrays counts as its elements'.
Status emit_type_use(RowBuilder& row, Oid class_oid, Oid object, Oid type,
                     std::int16_t column = 0) {
    const TypeInfo* info = find_type(type);
    if (info && info->is_array()) type = info->element;
    if (type < kFirstUserOid) return {};
    row.set("objsubid", column);
    return emit_dependency(row, {class_oid, object, type, 0, 'n', kClassOfTypes});
}

/// What objects of all kinds have: a schema, and what they need.
Status emit_needs(RowBuilder& row, const Catalog& catalog, Oid class_oid, const ObjectHead& object,
                  const std::vector<Oid>& needs) {
    if (object.schema != kInvalidOid)
        TRY(emit_dependency(row, {class_oid, object.oid, object.schema, 0, 'n', kClassOfSchemas}));
    for (Oid needed : std::set(needs.begin(), needs.end())) {
        if (needed < kFirstUserOid) continue;
        TRY(find_type(needed)
                ? emit_type_use(row, class_oid, object.oid, needed)
                : emit_dependency(row, use_of(catalog, class_oid, object.oid, {needed, 0})));
    }
    return {};
}

Status emit_routine(RowBuilder& row, const Catalog& catalog, const FunctionDescriptor& function) {
    std::set<Oid> types{function.result};
    for (const FunctionParameter& parameter : function.parameters) types.insert(parameter.type);
    for (Oid type : types) TRY(emit_type_use(row, kClassOfProcedures, function.oid, type));
    for (const ObjectUse& use : function.depends_on)
        TRY(emit_dependency(row, use_of(catalog, kClassOfProcedures, function.oid, use)));
    return {};
}

Status emit_type(RowBuilder& row, const Catalog& catalog, const TypeDescriptor& type) {
    TRY(emit_dependency(row, {kClassOfTypes, type.array, type.oid, 0, 'i', kClassOfTypes}));
    if (type.kind == 'd') TRY(emit_type_use(row, kClassOfTypes, type.oid, type.base.oid));
    for (const DomainCheck& check : type.checks)
        TRY(emit_dependency(row,
                            {kClassOfConstraints, check.oid, type.oid, 0, 'a', kClassOfTypes}));
    if (type.relation)
        TRY(emit_dependency(row,
                            {kClassOfRelations, type.relation, type.oid, 0, 'i', kClassOfTypes}));
    for (const ColumnDescriptor& attribute : type.attributes) {
        if (!attribute.dropped)
            TRY(emit_type_use(row, kClassOfRelations, type.relation, attribute.type.oid,
                              attribute.number));
    }
    for (const ObjectUse& use : type.depends_on)
        TRY(emit_dependency(row, use_of(catalog, kClassOfTypes, type.oid, use)));
    return {};
}

Status emit_trigger_uses(RowBuilder& row, Oid table, const TriggerDescriptor& trigger) {
    if (trigger.function >= kFirstUserOid)
        TRY(emit_dependency(
            row, {kClassOfTriggers, trigger.oid, trigger.function, 0, 'n', kClassOfProcedures}));
    TRY(emit_dependency(row, {kClassOfTriggers, trigger.oid, table, 0, 'a'}));
    for (std::int16_t column : trigger.columns)
        TRY(emit_dependency(row, {kClassOfTriggers, trigger.oid, table, column, 'n'}));
    if (!trigger.constraint) return {};
    TRY(emit_dependency(row, {kClassOfConstraints, trigger.constraint, table, 0, 'a'}));
    return emit_dependency(
        row, {kClassOfConstraints, trigger.constraint, trigger.oid, 0, 'i', kClassOfTriggers});
}

/// The schema of our own views belongs to an extension, as what pg_dump leaves to the server does.
Status emit_extension(RowBuilder& row, Oid extension) {
    auto member = [&](Oid class_oid, Oid object) {
        return emit_dependency(row, {class_oid, object, extension, 0, 'e', kClassOfExtensions});
    };
    TRY(member(kClassOfSchemas, kAerolithSchema));
    for (const TableFact& fact : table_facts()) {
        if (fact.schema == "aerolith") TRY(member(kClassOfRelations, fact.oid));
    }
    for (const ScalarFunction& function : Registry::instance().all_scalars()) {
        if (function.signature.schema == "aerolith")
            TRY(member(kClassOfProcedures, function.spec->oid));
    }
    return {};
}

/// A foreign key needs the columns that it refers to, and their unique index: a dump makes that
/// first.
Status emit_constraint(RowBuilder& row, Oid table, const ConstraintDescriptor& constraint,
                       const Catalog& catalog) {
    for (std::int16_t number : constraint.columns) {
        TRY(emit_dependency(row, {kClassOfConstraints, constraint.oid, table, number, 'a'}));
        if (constraint.kind == 'c')
            TRY(emit_dependency(row, {kClassOfConstraints, constraint.oid, table, number, 'n'}));
    }
    if (constraint.kind != 'f') return {};
    const RelationPtr referenced = catalog.relation(constraint.referenced_table);
    if (!referenced) return {};
    for (std::int16_t number : constraint.referenced_columns) {
        TRY(emit_dependency(row,
                            {kClassOfConstraints, constraint.oid, referenced->oid, number, 'n'}));
    }
    const Oid index = referenced_index(*referenced, constraint);
    return index == kInvalidOid
               ? Status()
               : emit_dependency(row, {kClassOfConstraints, constraint.oid, index, 0, 'n'});
}

/// An index belongs to its constraint, else to its columns.
Status emit_index_owner(RowBuilder& row, Oid table, const IndexDescriptor& index) {
    if (index.constraint != kInvalidOid) {
        return emit_dependency(
            row, {kClassOfRelations, index.oid, index.constraint, 0, 'i', kClassOfConstraints});
    }
    bool any = false;
    for (const IndexColumn& column : index.columns) {
        if (column.number == 0) continue;
        any = true;
        TRY(emit_dependency(row, {kClassOfRelations, index.oid, table, column.number, 'a'}));
    }
    return any ? Status() : emit_dependency(row, {kClassOfRelations, index.oid, table, 0, 'a'});
}

/// The functions, operators and types of users in an expression over `table`.
std::set<Oid> objects_in(std::string_view sql, const RelationDescriptor& table,
                         CatalogView& session) {
    // They are stored with their schemas, so most expressions need not be parsed.
    if (sql.find('.') == std::string_view::npos) return {};
    BindEnvironment binding = session.bind_environment();
    const CatalogNames names{session.catalog(), {}};
    const Result<StoredSql> stored =
        print_expression(sql, &table, ExprPlace::kOther, binding, {names, session.eval().format()});
    if (!stored.ok()) return {};  // who may not use them still reads the other rows
    std::set<Oid> objects;
    for (const ObjectUse& use : stored->uses)
        if (session.catalog().catalog_of(use.relation)) objects.insert(use.relation);
    return objects;
}

/// What the checks and the indexes of a table call.
Status emit_expression_uses(RowBuilder& row, const RelationDescriptor& table,
                            CatalogView& session) {
    const Catalog& catalog = session.catalog();
    for (const ConstraintDescriptor& check : table.constraints) {
        for (Oid used : objects_in(check.check_sql, table, session))
            TRY(emit_dependency(row, use_of(catalog, kClassOfConstraints, check.oid, {used, 0})));
    }
    for (const IndexDescriptor& index : table.indexes) {
        std::set<Oid> objects = objects_in(index.predicate_sql, table, session);
        for (const IndexColumn& column : index.columns)
            objects.merge(objects_in(column.expression_sql, table, session));
        for (Oid used : objects)
            TRY(emit_dependency(row, use_of(catalog, kClassOfRelations, index.oid, {used, 0})));
    }
    return {};
}

/// Generated columns depend on those that they are computed from.
Status emit_readers(RowBuilder& row, const RelationDescriptor& table, std::int16_t column,
                    CatalogView& session) {
    for (const std::string& name : TRY(generated_from(table, column, session)))
        TRY(emit_dependency(
            row, {kClassOfDefaults, table.find_column(name)->default_oid, table.oid, column, 'n'}));
    return {};
}

/// What a view reads its rule depends on, and the rule is part of the view.
Status emit_rule_uses(RowBuilder& row, const Catalog& catalog, const RelationDescriptor& view) {
    const Oid rule = rule_of_view(view.oid);
    TRY(emit_dependency(row, {kClassOfRules, rule, view.oid, 0, 'i'}));
    for (const ObjectUse& use : view.depends_on)
        TRY(emit_dependency(row, use_of(catalog, kClassOfRules, rule, use)));
    return {};
}

/// Indexes, constraints and triggers of a partition that are there for those of its table.
Status emit_partition_parts(RowBuilder& row, Oid catalog, Oid partition, const auto& parts) {
    for (const auto& part : parts) {
        if (part.parent == kInvalidOid) continue;
        TRY(emit_dependency(row, {catalog, part.oid, part.parent, 0, 'P', catalog}));
        TRY(emit_dependency(row, {catalog, part.oid, partition, 0, 'S'}));
    }
    return {};
}

/// The functions of information_schema are the only ones of the system that anything depends on.
Status emit_system_calls(RowBuilder& row) {
    constexpr Oid kCharacterLength = 15922, kOctetLength = 15923;
    TRY(emit_dependency(
        row, {kClassOfProcedures, kOctetLength, kCharacterLength, 0, 'n', kClassOfProcedures}));
    for (const VirtualTable& view : VirtualTables::all()) {
        if (view.view_sql.find("_pg_") == std::string::npos) continue;
        const Oid rule = rule_of_view(view.oid);
        TRY(emit_dependency(row, {kClassOfRules, rule, view.oid, 0, 'i'}));
        for (const ScalarFunction& function : Registry::instance().all_scalars()) {
            if (function.signature.schema != "information_schema" ||
                view.view_sql.find(function.signature.name) == std::string::npos)
                continue;
            TRY(emit_dependency(
                row, {kClassOfRules, rule, function.spec->oid, 0, 'n', kClassOfProcedures}));
        }
    }
    return {};
}

}  // namespace

Status produce_pg_depend(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_depend", emit);
    TRY(emit_system_calls(row));
    TRY(emit_extension(row, extension_of_server(context.session)));
    for (const ExtensionDescriptor& extension : extensions_of(context.session)) {
        TRY(emit_dependency(
            row, {kClassOfExtensions, extension.oid, extension.schema, 0, 'n', kClassOfSchemas}));
        for (Oid member : extension.members) {
            const Catalog& catalog = context.session.catalog();
            const Oid listed_in =
                catalog.relation(member) ? kClassOfRelations : catalog.catalog_of(member);
            TRY(emit_dependency(row,
                                {listed_in, member, extension.oid, 0, 'e', kClassOfExtensions}));
        }
    }
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, relation] : catalog.relations()) {
        if (relation->sequence && relation->sequence->owner_table != kInvalidOid) {
            const SequenceDescriptor& sequence = *relation->sequence;
            char kind = sequence.is_identity ? 'i' : 'a';
            TRY(emit_dependency(
                row, {kClassOfRelations, oid, sequence.owner_table, sequence.owner_column, kind}));
        }
        const bool has_generated =
            std::ranges::any_of(relation->columns, &ColumnDescriptor::generated);
        for (const ColumnDescriptor& column : relation->columns) {
            if (column.dropped) continue;
            TRY(emit_type_use(row, kClassOfRelations, oid, column.type.oid, column.number));
            if (has_generated) TRY(emit_readers(row, *relation, column.number, context.session));
            if (column.default_sql.empty() || column.identity) continue;
            const char kind = column.generated ? 'i' : 'a';
            TRY(emit_dependency(row,
                                {kClassOfDefaults, column.default_oid, oid, column.number, kind}));
            for (Oid used : column.default_uses) {
                TRY(emit_dependency(
                    row, use_of(catalog, kClassOfDefaults, column.default_oid, {used, 0})));
            }
        }
        for (const ConstraintDescriptor& constraint : relation->constraints)
            TRY(emit_constraint(row, oid, constraint, catalog));
        for (const IndexDescriptor& index : relation->indexes)
            TRY(emit_index_owner(row, oid, index));
        TRY(emit_expression_uses(row, *relation, context.session));
        for (const TriggerDescriptor& trigger : relation->triggers)
            TRY(emit_trigger_uses(row, oid, trigger));
        TRY(emit_partition_parts(row, kClassOfRelations, oid, relation->indexes));
        TRY(emit_partition_parts(row, kClassOfConstraints, oid, relation->constraints));
        TRY(emit_partition_parts(row, kClassOfTriggers, oid, relation->triggers));
        for (const RuleDescriptor& rule : relation->rules) {
            TRY(emit_dependency(row, {kClassOfRules, rule.oid, oid, 0, 'a'}));
            for (const ObjectUse& use : rule.depends_on)
                TRY(emit_dependency(row, use_of(catalog, kClassOfRules, rule.oid, use)));
        }
        for (const PolicyDescriptor& policy : relation->policies) {
            TRY(emit_dependency(row, {kClassOfPolicies, policy.oid, oid, 0, 'a'}));
            for (const ObjectUse& use : policy.depends_on)
                TRY(emit_dependency(row, use_of(catalog, kClassOfPolicies, policy.oid, use)));
        }
        TRY(emit_dependency(row,
                            {kClassOfRelations, oid, relation->schema, 0, 'n', kClassOfSchemas}));
        // A dump makes functions of its rows behind it.
        if (relation->row_type) {
            TRY(emit_dependency(row, {kClassOfTypes, relation->row_type, oid, 0, 'i'}));
            TRY(emit_dependency(row, {kClassOfTypes, relation->row_array(), relation->row_type, 0,
                                      'i', kClassOfTypes}));
        }
        if (relation->has_query()) TRY(emit_rule_uses(row, catalog, *relation));
        for (Oid parent : relation->parents)
            TRY(emit_dependency(
                row, {kClassOfRelations, oid, parent, 0, relation->partition_bound ? 'a' : 'n'}));
        if (relation->server)
            TRY(emit_dependency(row,
                                use_of(catalog, kClassOfRelations, oid, {relation->server, 0})));
        // So that a dump makes the other table first.
        if (const Oid other = relation->sharding.colocated_with; catalog.relation(other))
            TRY(emit_dependency(row, {kClassOfRelations, oid, other, 0, 'n'}));
    }
    for (const auto& [oid, routine] : catalog.routines())
        TRY(emit_routine(row, catalog, routine->descriptor));
    for (const auto& [oid, type] : catalog.types()) TRY(emit_type(row, catalog, *type));
    Status emitted;
    catalog.for_each_object([&](const auto& object) {
        if (emitted.ok())
            emitted = emit_needs(row, catalog, object.kCatalog, object, object.needs());
    });
    return emitted;
}

}  // namespace aerolith
