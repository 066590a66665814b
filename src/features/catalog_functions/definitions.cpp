// The functions that print definitions, such as pg_get_indexdef().
#include <fmt/ranges.h>

#include "catalog/partitions.h"
#include "catalog/tree_owners.h"
#include "catalog/view_rule.h"
#include "ddl/objects/objects.h"
#include "features/catalog_functions/built_in_objects.h"
#include "features/support/definitions.h"
#include "planner/bind/settings_update.h"
#include "planner/bind/stored/stored_trees.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "session/state/stored_text.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

Result<Value> get_index_definition(CatalogView& session, const std::vector<Value>& arguments) {
    Catalog::IndexLocation place = session.catalog().listed_index(oid_at(arguments, 0));
    if (!place.index) return no_text();
    std::int32_t number = arguments.size() > 1 ? arguments[1].as<std::int32_t>() : 0;
    bool pretty = arguments.size() > 2 && arguments[2].as<bool>();
    if (number == 0)
        return Value::text(TRY(index_definition(session, *place.table, *place.index, pretty)));
    std::size_t at = static_cast<std::size_t>(number) - 1, keys = place.index->columns.size();
    if (number < 0 || at >= keys + place.index->included.size()) return Value::text("");
    if (at >= keys)
        return Value::text(
            shown_name(session, place.table->column(place.index->included[at - keys]).name));
    return Value::text(
        TRY(index_column_text(session, *place.table, place.index->columns[at], pretty)));
}

Result<Value> get_constraint_definition(CatalogView& session, const std::vector<Value>& arguments) {
    bool pretty = arguments.size() > 1 && arguments[1].as<bool>();
    for (const auto& [oid, relation] : session.catalog().relations()) {
        for (const ConstraintDescriptor& constraint : relation->constraints) {
            if (constraint.oid != oid_at(arguments, 0)) continue;
            return Value::text(TRY(constraint_definition(session, *relation, constraint, pretty)));
        }
        for (const TriggerDescriptor& trigger : relation->triggers) {
            if (!trigger.constraint || trigger.constraint != oid_at(arguments, 0)) continue;
            return Value::text(fmt::format("TRIGGER{}{}", trigger.deferrable ? " DEFERRABLE" : "",
                                           trigger.deferred ? " INITIALLY DEFERRED" : ""));
        }
    }
    for (const auto& [oid, type] : session.catalog().types()) {
        for (const DomainCheck& check : type->checks) {
            if (check.oid != oid_at(arguments, 0)) continue;
            if (!check.condition) return Value::text("NOT NULL");
            const RelationDescriptor row = domain_row(*type);
            return Value::text("CHECK (" +
                               TRY(shown_expression(session, check.condition, &row, pretty)) + ")" +
                               (check.validated ? "" : " NOT VALID"));
        }
    }
    return no_text();
}

Result<std::vector<std::string>> shown_trees(CatalogView& session, const TreeAddress& address,
                                             bool pretty) {
    const Catalog& catalog = session.catalog();
    std::vector<std::string> texts;
    const auto add = [&](const StoredTree& tree, const RelationDescriptor* table) -> Status {
        if (tree && !tree->is_statement())
            texts.push_back(TRY(shown_expression(session, tree, table, pretty)));
        return {};
    };
    if (const RelationPtr relation = catalog.relation(address.object)) {
        for (const OwnedTree& owned : trees_of(*relation))
            if (owned.address == address) TRY(add(owned.tree, relation.get()));
    } else if (const RoutinePtr routine = catalog.routines().find(address.object)) {
        for (const FunctionParameter& parameter : routine->descriptor.parameters)
            if (!address.is_second) TRY(add(parameter.default_value, nullptr));
    } else if (const auto object = catalog.objects<StatisticsDescriptor>().find(address.object)) {
        for (const StoredTree& tree : object->expressions)
            TRY(add(tree, catalog.relation(object->table).get()));
    } else if (const auto entry =
                   catalog.objects<PublicationTableDescriptor>().find(address.object)) {
        TRY(add(entry->filter, catalog.relation(entry->table).get()));
    } else if (const TypePtr domain = catalog.types().find(address.object)) {
        const RelationDescriptor row = domain_row(*domain);
        if (address.part == kInvalidOid) TRY(add(domain->default_value, nullptr));
        for (const DomainCheck& check : domain->checks)
            if (check.oid == address.part) TRY(add(check.condition, &row));
    }
    return texts;
}

Result<Value> get_expression(CatalogView& session, const std::vector<Value>& arguments) {
    const std::string_view text = arguments[0].as<std::string_view>();
    const std::optional<TreeAddress> address = TreeAddress::parse(text);
    // The defaults of built-in functions are shown as SQL already.
    if (!address) return Value::text(text);
    if (address->part == address->object) {
        const RelationPtr table = session.catalog().relation(address->object);
        if (!table || !table->partition_bound) return no_text();
        return Value::text(bound_text(*table, session.catalog(), session.eval().format()));
    }
    const std::vector<std::string> texts =
        TRY(shown_trees(session, *address, arguments.size() > 2 && arguments[2].as<bool>()));
    return texts.empty() ? no_text() : Value::text(fmt::to_string(fmt::join(texts, ", ")));
}

Result<Value> get_view_definition(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = arguments[0].type().oid == type_oid::kText
                  ? TRY(session.eval().relation_oid(arguments[0].as<std::string_view>()))
                  : oid_at(arguments, 0);
    // A wrap column as the second argument also selects the pretty form.
    bool pretty = arguments.size() > 1 &&
                  (arguments[1].type().oid != type_oid::kBool || arguments[1].as<bool>());
    if (RelationPtr view = session.catalog().relation(oid)) {
        return view->has_query() ? Value::text(TRY(shown_view(session, *view, pretty))) : no_text();
    }
    const VirtualTable* table = VirtualTables::find(oid);
    if (!table || table->view_sql.empty()) return no_text();
    return Value::text(
        TRY(print_system_view(*table, {shown_names(session), session.eval(), pretty})) + ";");
}

Result<Value> get_serial_sequence(CatalogView& session, const std::vector<Value>& arguments) {
    Oid table_oid = TRY(session.eval().relation_oid(arguments[0].as<std::string_view>()));
    RelationPtr table = session.catalog().relation(table_oid);
    if (!table) return no_text();
    std::string_view name = arguments[1].as<std::string_view>();
    const ColumnDescriptor* column = table->find_column(name);
    if (!column) return undefined_column(name, table->name);
    for (const auto& [oid, relation] : session.catalog().relations()) {
        const auto& sequence = relation->sequence;
        if (!sequence || sequence->owner_table != table_oid ||
            sequence->owner_column != column->number)
            continue;
        const SchemaDescriptor* schema = session.catalog().schema(relation->schema);
        return Value::text(shown_name(session, schema->name) + "." +
                           shown_name(session, relation->name));
    }
    return no_text();
}

Result<Value> get_rule_definition(CatalogView& session, const std::vector<Value>& arguments) {
    const bool pretty = arguments.size() > 1 && arguments[1].as<bool>();
    for (const auto& [oid, table] : session.catalog().relations())
        for (const RuleDescriptor& rule : table->rules)
            if (rule.oid == oid_at(arguments, 0))
                return Value::text(TRY(rule_definition(session, *table, rule, pretty)));
    const RelationPtr view = session.catalog().relation(oid_at(arguments, 0) ^ rule_of_view(0));
    if (view && view->has_query()) {
        const CatalogNames names{session.catalog(),
                                 pretty ? session.search_path() : std::vector<Oid>{}};
        const std::string query = TRY(shown_view(session, *view, pretty));
        return Value::text(
            fmt::format("CREATE RULE \"_RETURN\" AS\n    ON SELECT TO {} DO INSTEAD {}",
                        names.relation(view->oid), query));
    }
    const auto* rule = std::ranges::find(kSettingsRules, oid_at(arguments, 0), &SettingsRule::oid);
    if (rule == std::end(kSettingsRules)) return no_text();
    return Value::text(fmt::format("CREATE RULE {} AS\n    ON UPDATE TO pg_catalog.pg_settings{};",
                                   rule->name, rule->action));
}

Result<Value> get_partition_key(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    if (!table || !table->partition_key) return no_text();
    return Value::text(TRY(partition_key_definition(session, *table)));
}

Result<Value> get_partition_condition(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    if (!table) return no_text();
    const std::string sql =
        TRY(print_partition_condition(*table, {shown_names(session), session.eval()}));
    return sql.empty() ? no_text() : Value::text(sql);
}

Result<Value> get_statistics_columns(CatalogView& session, const std::vector<Value>& arguments) {
    const auto object =
        session.catalog().objects<StatisticsDescriptor>().find(oid_at(arguments, 0));
    if (!object) return no_text();
    const RelationPtr table = session.catalog().relation(object->table);
    std::string text = shown_columns(session, *table, object->columns);
    for (const StoredTree& tree : object->expressions) {
        const std::string sql = TRY(shown_expression(session, tree, table.get(), true));
        const std::string strict = TRY(shown_expression(session, tree, table.get()));
        const bool is_call = strict.ends_with(')') && !strict.starts_with('(') &&
                             !strict.starts_with("ROW(") &&
                             strict.find_first_of("':[") > strict.find('(');
        text += (text.empty() ? "" : ", ") + (is_call ? sql : "(" + sql + ")");
    }
    return Value::text(text);
}

Result<Value> get_statistics_definition(CatalogView& session, const std::vector<Value>& arguments) {
    const auto object =
        session.catalog().objects<StatisticsDescriptor>().find(oid_at(arguments, 0));
    if (!object) return no_text();
    std::vector<std::string_view> kinds;
    for (const auto& [letter, name] : object->kKinds)
        if (object->has(letter) && object->kinds.size() < std::size(object->kKinds))
            kinds.push_back(name);
    const Value columns = TRY(get_statistics_columns(session, arguments));
    return Value::text(
        fmt::format("CREATE STATISTICS {}.{}{} ON {} FROM {}",
                    shown_name(session, session.catalog().schema(object->schema)->name),
                    shown_name(session, object->name),
                    kinds.empty() ? "" : fmt::format(" ({})", fmt::join(kinds, ", ")),
                    columns.as<std::string_view>(), shown_names(session).relation(object->table)));
}

Result<Value> get_statistics_expressions(CatalogView& session,
                                         const std::vector<Value>& arguments) {
    const auto object =
        session.catalog().objects<StatisticsDescriptor>().find(oid_at(arguments, 0));
    if (!object || object->expressions.empty()) return Value::null({type_oid::kTextArray});
    return text_array(TRY(shown_trees(session, {object->oid}, false)));
}

constexpr FunctionSpec kDefinitionFunctions[] = {
    stable_call<get_constraint_definition>(1387, "pg_get_constraintdef(oid) -> text"),
    stable_call<get_constraint_definition>(2508, "pg_get_constraintdef(oid, boolean) -> text"),
    stable_call<get_expression>(1716, "pg_get_expr(pg_node_tree, oid) -> text"),
    stable_call<get_expression>(2509, "pg_get_expr(pg_node_tree, oid, boolean) -> text"),
    stable_call<get_index_definition>(1643, "pg_get_indexdef(oid) -> text"),
    stable_call<get_index_definition>(2507, "pg_get_indexdef(oid, integer, boolean) -> text"),
    stable_call<get_partition_condition>(3408, "pg_get_partition_constraintdef(oid) -> text"),
    stable_call<get_partition_key>(3352, "pg_get_partkeydef(oid) -> text"),
    stable_call<get_rule_definition>(1573, "pg_get_ruledef(oid) -> text"),
    stable_call<get_rule_definition>(2504, "pg_get_ruledef(oid, boolean) -> text"),
    stable_call<get_serial_sequence>(1665, "pg_get_serial_sequence(text, text) -> text"),
    stable_call<get_statistics_definition>(3415, "pg_get_statisticsobjdef(oid) -> text"),
    stable_call<get_statistics_expressions>(6173,
                                            "pg_get_statisticsobjdef_expressions(oid) -> text[]"),
    stable_call<get_statistics_columns>(6174, "pg_get_statisticsobjdef_columns(oid) -> text"),
    stable_call<get_view_definition>(1640, "pg_get_viewdef(text) -> text"),
    stable_call<get_view_definition>(1641, "pg_get_viewdef(oid) -> text"),
    stable_call<get_view_definition>(2505, "pg_get_viewdef(text, boolean) -> text"),
    stable_call<get_view_definition>(2506, "pg_get_viewdef(oid, boolean) -> text"),
    stable_call<get_view_definition>(3159, "pg_get_viewdef(oid, integer) -> text"),
};

}  // namespace

std::span<const FunctionSpec> definition_functions() {
    return kDefinitionFunctions;
}

}  // namespace aerolith
