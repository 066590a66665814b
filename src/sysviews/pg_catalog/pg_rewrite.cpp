#include <fmt/ranges.h>
#include "catalog/tree_owners.h"
#include "catalog/view_rule.h"
#include "planner/bind/settings_update.h"
#include "planner/bind/stored/stored_trees.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/facts.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr std::string_view kNoTargets = "({QUERY :targetList <>})";

/// Lists the relations and user-defined functions of a view as nodes, in which schema tools search for dependencies.
std::string used_object_nodes(const BoundTree& query, const Catalog& catalog) {
    std::vector<std::string> nodes;
    Oid previous = kInvalidOid;
    for (const ObjectUse& use : query.uses) {
        if (std::exchange(previous, use.object) == use.object) continue;
        if (catalog.relation(use.object))
            nodes.push_back(fmt::format("{{RANGETBLENTRY :relid {}}}", use.object));
        else if (catalog.routines().find(use.object))
            nodes.push_back(fmt::format("{{FUNCEXPR :funcid {}}}", use.object));
    }
    return nodes.empty() ? "<>" : fmt::format("({})", fmt::join(nodes, " "));
}

/// Builds the subset of PostgreSQL's node tree that tools read to follow keys through views: the origin of each column.
std::string target_tree(const RelationDescriptor& view, CatalogView& session) {
    BindEnvironment binding = session.bind_environment();
    binding.role = kBootstrapRole;
    binding.purpose = BindPurpose::kDescribe;
    const Result<BoundStatement> bound = bind_stored_statement(*view.query, binding);
    if (!bound.ok() || bound->fields.empty()) return std::string(kNoTargets);
    std::vector<std::string> entries;
    for (const ResultField& field : bound->fields)
        entries.push_back(
            fmt::format("{{TARGETENTRY :resno {} :resorigtbl {} :resorigcol {} :resjunk false}}",
                        entries.size() + 1, field.table, field.attribute));
    return fmt::format("({{QUERY :rtable {} :targetList ({})}})",
                       used_object_nodes(*view.query, session.catalog()), fmt::join(entries, " "));
}

Status emit_rule(RowBuilder& row, Oid view, std::string_view query) {
    row.set("oid", rule_of_view(view)).set("rulename", "_RETURN").set("ev_class", view);
    return row.set("ev_type", '1')
        .set("ev_enabled", 'O')
        .set("is_instead", true)
        .set("ev_qual", "<>")
        .set("ev_action", query)
        .emit();
}

}  // namespace

/// PostgreSQL represents a view as a rule, and records the view's dependencies on that rule.
Status produce_pg_rewrite(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        if (relation->has_query())
            TRY(emit_rule(row, oid, target_tree(*relation, context.session)));
        for (const RuleDescriptor& rule : relation->rules) {
            row.set("oid", rule.oid).set("rulename", rule.name).set("ev_class", oid);
            row.set("ev_type", rule.event == TriggerDescriptor::kUpdate   ? '2'
                               : rule.event == TriggerDescriptor::kInsert ? '3'
                                                                          : '4');
            row.set("ev_enabled", rule.enabled).set("is_instead", rule.instead);
            row.set("ev_qual", rule.condition ? TreeAddress{oid, rule.oid}.text() : "<>");
            TRY(row.set("ev_action", kNoTargets).emit());
        }
    }
    for (const SystemTableDef& fact : system_table_defs()) {
        if (fact.kind == 'v') TRY(emit_rule(row, fact.oid, kNoTargets));
    }
    for (const SettingsRule& rule : kSettingsRules) {
        row.set("oid", rule.oid).set("rulename", rule.name).set("is_instead", rule.is_instead);
        row.set("ev_class", VirtualTables::find("pg_catalog", "pg_settings")->oid);
        row.set("ev_type", '2').set("ev_enabled", 'O').set("ev_qual", "<>");
        TRY(row.set("ev_action", kNoTargets).emit());
    }
    return {};
}

}  // namespace aerolith
