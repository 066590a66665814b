#include "session/catalog_functions/definitions.h"

#include <fmt/ranges.h>
#include "catalog/operator_classes/operator_class.h"
#include "catalog/partitions.h"
#include "executor/statements/objects.h"
#include "executor/triggers/row_triggers.h"
#include "planner/bind/settings_update.h"
#include "planner/deparse/catalog_names.h"
#include "planner/deparse/stored_sql.h"
#include "session/backend/backend.h"
#include "session/catalog_functions/list.h"
#include "session/catalog_functions/stored_text.h"
#include "session/event_triggers/addresses.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string quoted(Backend& session, std::string_view name) {
    return quoted_name(name, session.format().quotes_all_names);
}

std::string column_list(Backend& session, const RelationDescriptor& table,
                        const std::vector<std::int16_t>& numbers) {
    std::string text;
    for (std::int16_t number : numbers)
        text += (text.empty() ? "" : ", ") + quoted(session, table.column(number).name);
    return text;
}

std::string index_column_text(Backend& session, const RelationDescriptor& table,
                              const IndexColumn& column, bool pretty) {
    if (column.number != 0) return quoted(session, table.column(column.number).name);
    std::string text = shown_expression(session, column.expression_sql, &table, pretty);
    // A function call stands alone in an index; anything else needs parentheses.
    bool call = text.ends_with(')') && !text.starts_with('(');
    return call ? text : "(" + text + ")";
}

std::string operator_class_text(Backend& session, const IndexColumn& column) {
    const Catalog& catalog = session.catalog();
    const ExtensionDescriptor* extension =
        extension_of_class(column, *catalog.databases().at(session.database()));
    const SchemaDescriptor* schema = extension ? catalog.schema(extension->schema) : nullptr;
    if (!schema || std::ranges::count(session.search_path(), schema->oid) > 0)
        return column.operator_class;
    return quoted(session, schema->name) + "." + column.operator_class;
}

std::string index_column_options(Backend& session, const IndexColumn& column) {
    std::string text =
        column.collation.empty() ? "" : " COLLATE " + quoted(session, column.collation);
    if (!column.operator_class.empty()) text += " " + operator_class_text(session, column);
    if (column.descending) return text + (column.nulls_first ? " DESC" : " DESC NULLS LAST");
    return text + (column.nulls_first ? " NULLS FIRST" : "");
}

Result<Value> get_index_definition(Backend& session, const std::vector<Value>& arguments) {
    Catalog::IndexPlace place = session.catalog().listed_index(oid_at(arguments, 0));
    if (!place.index) return no_text();
    std::int32_t number = arguments.size() > 1 ? arguments[1].as<std::int32_t>() : 0;
    bool pretty = arguments.size() > 2 && arguments[2].as<bool>();
    if (number == 0)
        return Value::text(index_definition(session, *place.table, *place.index, pretty));
    std::size_t at = static_cast<std::size_t>(number) - 1, keys = place.index->columns.size();
    if (number < 0 || at >= keys + place.index->included.size()) return Value::text("");
    if (at >= keys)
        return Value::text(
            quoted(session, place.table->column(place.index->included[at - keys]).name));
    return Value::text(index_column_text(session, *place.table, place.index->columns[at], pretty));
}

Result<Value> get_constraint_definition(Backend& session, const std::vector<Value>& arguments) {
    bool pretty = arguments.size() > 1 && arguments[1].as<bool>();
    for (const auto& [oid, relation] : session.catalog().relations()) {
        for (const ConstraintDescriptor& constraint : relation->constraints) {
            if (constraint.oid != oid_at(arguments, 0)) continue;
            return Value::text(constraint_definition(session, *relation, constraint, pretty));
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
            const RelationDescriptor row = domain_row(type->base);
            return Value::text("CHECK (" + shown_expression(session, check.sql, &row, pretty) +
                               ")" + (check.validated ? "" : " NOT VALID"));
        }
    }
    return no_text();
}

Result<Value> get_expression(Backend& session, const std::vector<Value>& arguments) {
    RelationPtr table = session.catalog().relation(oid_at(arguments, 1));
    bool pretty = arguments.size() > 2 && arguments[2].as<bool>();
    std::string_view text = arguments[0].as<std::string_view>();
    if (text.starts_with("FOR VALUES ") || text == "DEFAULT") return Value::text(text);
    Type target;
    for (std::size_t i = 0; table && i < table->columns.size(); ++i) {
        if (table->columns[i].default_sql == text) target = table->columns[i].type;
    }
    return Value::text(shown_expression(session, text, table.get(), pretty, target));
}

Result<Value> get_view_definition(Backend& session, const std::vector<Value>& arguments) {
    Oid oid = arguments[0].type().oid == type_oid::kText
                  ? TRY(session.eval().relation_oid(arguments[0].as<std::string_view>()))
                  : oid_at(arguments, 0);
    // A width to wrap at asks for the pretty
    // form, too.
    bool pretty = arguments.size() > 1 &&
                  (arguments[1].type().oid != type_oid::kBool || arguments[1].as<bool>());
    if (RelationPtr view = session.catalog().relation(oid)) {
        return view->has_query() ? Value::text(shown_view(session, *view, pretty)) : no_text();
    }
    const VirtualTable* table = VirtualTables::find(oid);
    if (!table || table->view_sql.empty()) return no_text();
    RelationDescriptor view;
    view.view_sql = table->view_sql;
    for (const VirtualTable::Column& column : table->columns)
        view.columns.emplace_back().name = column.name;
    return Value::text(shown_view(session, view, pretty));
}

Result<Value> get_serial_sequence(Backend& session, const std::vector<Value>& arguments) {
    Oid table_oid = TRY(session.eval().relation_oid(arguments[0].as<std::string_view>()));
    RelationPtr table = session.catalog().relation(table_oid);
    if (!table) return no_text();
    std::string_view name = arguments[1].as<std::string_view>();
    const ColumnDescriptor* column = table->find_column(name);
    if (!column)
        return error(SqlState::kUndefinedColumn, "column \"{}\" of relation \"{}\" does not exist",
                     name, table->name);
    for (const auto& [oid, relation] : session.catalog().relations()) {
        const auto& sequence = relation->sequence;
        if (!sequence || sequence->owner_table != table_oid ||
            sequence->owner_column != column->number)
            continue;
        const SchemaDescriptor* schema = session.catalog().schema(relation->schema);
        return Value::text(quoted(session, schema->name) + "." + quoted(session, relation->name));
    }
    return no_text();
}

Result<Value> get_rule_definition(Backend& session, const std::vector<Value>& arguments) {
    for (const auto& [oid, table] : session.catalog().relations())
        for (const RuleDescriptor& rule : table->rules)
            if (rule.oid == oid_at(arguments, 0))
                return Value::text(rule_definition(session, *table, rule));
    const auto* rule = std::ranges::find(kSettingsRules, oid_at(arguments, 0), &SettingsRule::oid);
    if (rule == std::end(kSettingsRules)) return no_text();
    return Value::text(fmt::format("CREATE RULE {} AS\n    ON UPDATE TO pg_catalog.pg_settings{};",
                                   rule->name, rule->action));
}

Result<Value> get_partition_key(Backend& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    if (!table || !table->partition_key) return no_text();
    return Value::text(partition_key_definition(session, *table));
}

Result<Value> get_partition_condition(Backend& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    const std::string sql = table ? partition_condition(*table, session.catalog()) : "";
    return sql.empty() ? no_text() : Value::text(shown_expression(session, sql, table.get()));
}

Result<Value> get_nothing(Backend&, const std::vector<Value>&) {
    return no_text();
}

/// Of the objects of catalog/object_kinds.h.
Result<Value> describe_object(Backend& session, const std::vector<Value>& arguments) {
    const auto catalog = static_cast<Oid>(arguments[0].as<std::int32_t>()),
               object = static_cast<Oid>(arguments[1].as<std::int32_t>());
    if (catalog == kInvalidOid || session.catalog().catalog_of(object) != catalog)
        return Value::null({type_oid::kText});
    return Value::text(object_of(object, session).text());
}

/// All empty: there is none.
ObjectAddress find_address(const ObjectAddress& wanted, const Catalog& catalog) {
    std::vector<Oid> wholes{wanted.oid};
    for (const auto& [oid, relation] : catalog.relations()) wholes.push_back(oid);
    for (const auto& [oid, type] : catalog.types()) wholes.push_back(oid);
    for (Oid whole : wholes)
        for (const ObjectAddress& address : addresses_of(whole, catalog))
            if (address.is(wanted)) return address;
    return {};
}

/// One row: see SessionRows.
Result<Value> identify_object(Backend& session, const std::vector<Value>& arguments) {
    if (arguments.size() == 3) return Value::int8(1);
    const ObjectAddress address =
        find_address({oid_at(arguments, 0), oid_at(arguments, 1), arguments[2].as<std::int32_t>()},
                     session.catalog());
    auto name = [&](const std::string& text) { return text.empty() ? text : quoted_name(text); };
    // A column has the name of its table.
    const std::string row[] = {address.type, name(address.schema),
                               name(address.column ? address.names[1] : address.name),
                               address.identity};
    const std::string& text = row[arguments[4].as<std::int64_t>()];
    return text.empty() ? no_text() : Value::text(text);
}

constexpr CatalogFunction kDefinitionFunctions[] = {
    {"pg_get_indexdef", get_index_definition},
    {"pg_get_constraintdef", get_constraint_definition},
    {"pg_get_expr", get_expression},
    {"pg_get_viewdef", get_view_definition},
    {"pg_get_serial_sequence", get_serial_sequence},
    {"pg_get_ruledef", get_rule_definition},
    {"pg_get_partkeydef", get_partition_key},
    {"pg_get_partition_constraintdef", get_partition_condition},
    {"pg_get_statisticsobjdef_columns", get_nothing},
    {"pg_describe_object", describe_object},
    {"pg_identify_object", identify_object},
};

}  // namespace

std::string option_list(const std::vector<std::string>& options) {
    std::string text;
    for (const std::string& option : options) {
        const std::size_t equals = option.find('=');
        const std::string name = option.substr(0, equals), value = option.substr(equals + 1);
        text += (text.empty() ? "" : ", ") + name + "=";
        if (quoted_name(value) == value)
            text += value;
        else
            quote_literal(value, text);
    }
    return text;
}

std::string rule_definition(Backend& session, const RelationDescriptor& table,
                            const RuleDescriptor& rule) {
    std::string actions = fmt::to_string(fmt::join(rule.actions_sql, ";\n "));
    if (rule.actions_sql.size() != 1) actions = actions.empty() ? "NOTHING" : "(" + actions + ")";
    return fmt::format("CREATE RULE {} AS\n    ON {} TO {}{} DO {}{};", quoted(session, rule.name),
                       operation_name(rule.event),
                       CatalogNames{session.catalog(), {}}.relation(table.oid),
                       rule.condition_sql.empty() ? "" : "\n   WHERE " + rule.condition_sql,
                       rule.instead ? "INSTEAD " : "", actions);
}

std::string partition_key_definition(Backend& session, const RelationDescriptor& table) {
    std::string columns;
    for (const IndexColumn& column : table.partition_key->columns)
        columns += (columns.empty() ? "" : ", ") + index_column_text(session, table, column, false);
    const char strategy = table.partition_key->strategy;
    return fmt::format("{} ({})",
                       strategy == 'l'   ? "LIST"
                       : strategy == 'r' ? "RANGE"
                                         : "HASH",
                       columns);
}

std::string index_definition(Backend& session, const RelationDescriptor& table,
                             const IndexDescriptor& index, bool pretty) {
    CatalogNames names{session.catalog(), pretty ? session.search_path() : std::vector<Oid>{},
                       session.format().quotes_all_names};
    const ConstraintDescriptor* constraint = table.constraint_of(index);
    const bool unique = constraint ? constraint->kind != 'x' : index.unique;
    std::string text = unique ? "CREATE UNIQUE INDEX " : "CREATE INDEX ";
    text += quoted(session, index.name) + (table.partition_key ? " ON ONLY " : " ON ") +
            names.relation(table.oid) + " USING " + index.method + " (";
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        text += (i ? ", " : "") + index_column_text(session, table, index.columns[i], pretty) +
                index_column_options(session, index.columns[i]);
    }
    text += ")";
    if (!index.included.empty())
        text += " INCLUDE (" + column_list(session, table, index.included) + ")";
    if (index.nulls_not_distinct) text += " NULLS NOT DISTINCT";
    if (!index.options.empty()) text += " WITH (" + option_list(index.options) + ")";
    if (!index.predicate_sql.empty())
        text += " WHERE " + shown_expression(session, index.predicate_sql, &table, pretty);
    return text;
}

namespace {

std::string_view action_name(char action) {
    switch (action) {
        case 'r':
            return "RESTRICT";
        case 'c':
            return "CASCADE";
        case 'n':
            return "SET NULL";
        case 'd':
            return "SET DEFAULT";
        default:
            return "NO ACTION";
    }
}

std::string foreign_key_definition(Backend& session, const RelationDescriptor& table,
                                   const ConstraintDescriptor& constraint) {
    RelationPtr referenced = session.catalog().relation(constraint.referenced_table);
    if (!referenced) return {};
    // psql prints what the search path needs, pg_dump sets an empty one.
    CatalogNames names = shown_names(session);
    std::string text = fmt::format(
        "FOREIGN KEY ({}) REFERENCES {}({})", column_list(session, table, constraint.columns),
        names.relation(referenced->oid),
        column_list(session, *referenced, constraint.referenced_columns));
    if (constraint.match_type == 'f') text += " MATCH FULL";
    if (constraint.on_update != 'a')
        text += fmt::format(" ON UPDATE {}", action_name(constraint.on_update));
    if (constraint.on_delete != 'a')
        text += fmt::format(" ON DELETE {}", action_name(constraint.on_delete));
    if (!constraint.set_columns.empty())
        text += " (" + column_list(session, table, constraint.set_columns) + ")";
    return text;
}

std::string exclusion_definition(Backend& session, const RelationDescriptor& table,
                                 const IndexDescriptor& index, bool pretty) {
    const std::vector<std::string>& operators = table.constraint_of(index)->operators;
    std::string text = "EXCLUDE USING " + index.method + " (";
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        text += (i ? ", " : "") + index_column_text(session, table, index.columns[i], pretty) +
                index_column_options(session, index.columns[i]) + " WITH " +
                (operators.empty() ? "=" : operators[i]);
    }
    text += ")";
    if (!index.predicate_sql.empty())
        text += " WHERE (" + shown_expression(session, index.predicate_sql, &table, pretty) + ")";
    return text;
}

}  // namespace

std::string constraint_definition(Backend& session, const RelationDescriptor& table,
                                  const ConstraintDescriptor& constraint, bool pretty) {
    std::string text;
    if (constraint.kind == 'f') {
        text = foreign_key_definition(session, table, constraint);
    } else if (constraint.kind == 'c') {
        text = "CHECK (" + shown_expression(session, constraint.check_sql, &table, pretty) + ")";
        if (constraint.no_inherit) text += " NO INHERIT";
    } else if (constraint.kind == 'x') {
        text = exclusion_definition(session, table, *table.find_index(constraint.index), pretty);
    } else {
        const IndexDescriptor* index = table.find_index(constraint.index);
        text = constraint.kind == 'p' ? "PRIMARY KEY" : "UNIQUE";
        if (index && index->nulls_not_distinct) text += " NULLS NOT DISTINCT";
        text += " (" + column_list(session, table, constraint.columns) + ")";
        if (index && !index->included.empty())
            text += " INCLUDE (" + column_list(session, table, index->included) + ")";
    }
    if (constraint.deferrable) text += " DEFERRABLE";
    if (constraint.deferred) text += " INITIALLY DEFERRED";
    return constraint.validated ? text : text + " NOT VALID";
}

std::span<const CatalogFunction> definition_functions() {
    return kDefinitionFunctions;
}

}  // namespace aerolith
