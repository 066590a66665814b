#include "features/catalog_functions/definitions.h"

#include <fmt/ranges.h>
#include "catalog/built_in_classes.h"
#include "catalog/extension_points.h"
#include "catalog/index_methods.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/option_prefixes.h"
#include "catalog/partitions.h"
#include "catalog/tree_owners.h"
#include "catalog/user_index_methods.h"
#include "catalog/view_rule.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/indexes/exclusion_operators.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/operator_family.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/triggers/row_triggers.h"
#include "features/catalog_functions/built_in_objects.h"
#include "planner/bind/settings_update.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/catalog_names.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "session/state/stored_text.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string quoted(CatalogView& session, std::string_view name) {
    return quoted_name(name, session.format().quotes_all_names);
}

std::string column_list(CatalogView& session, const RelationDescriptor& table,
                        const std::vector<std::int16_t>& numbers) {
    std::string text;
    for (std::int16_t number : numbers)
        text += (text.empty() ? "" : ", ") + quoted(session, table.column(number).name);
    return text;
}

Result<std::string> index_column_text(CatalogView& session, const RelationDescriptor& table,
                                      const IndexColumn& column, bool pretty) {
    if (column.number != 0) return quoted(session, table.column(column.number).name);
    std::string text = TRY(shown_expression(session, column.expression, &table, pretty));
    // A function call stands alone in an index; anything else needs parentheses.
    bool call = text.ends_with(')') && !text.starts_with('(');
    return call ? text : "(" + text + ")";
}

std::string operator_class_text(CatalogView& session, const IndexColumn& column, bool has_options) {
    const Catalog& catalog = session.catalog();
    if (const auto own = operator_class_by_oid(column.user_class, catalog)) {
        if (std::ranges::count(session.search_path(), own->schema) > 0)
            return quoted(session, own->name);
        return quoted(session, catalog.schema(own->schema)->name) + "." +
               quoted(session, own->name);
    }
    const ExtensionDescriptor* extension = nullptr;
    for (const OperatorClass* each : extension_operator_classes())
        if ((!each->is_default || has_options) && each->name == column.operator_class)
            extension = find_extension(each->extension, session);
    const SchemaDescriptor* schema = extension ? catalog.schema(extension->schema) : nullptr;
    if (!schema || std::ranges::count(session.search_path(), schema->oid) > 0)
        return quoted_name(column.operator_class);
    return quoted(session, schema->name) + "." + column.operator_class;
}

std::string index_column_options(CatalogView& session, const IndexColumn& column,
                                 const std::vector<std::string>& class_options = {}) {
    std::string text = column.collation.empty()
                           ? ""
                           : " COLLATE " + shown_names(session).collation(column.collation);
    const auto chosen = operator_class_by_oid(column.user_class, session.catalog());
    const bool is_implied =
        chosen && chosen->is_default && chosen->type == base_type(column.type).oid;
    if (chosen ? !is_implied || !class_options.empty() : !column.operator_class.empty()) {
        text += " " + operator_class_text(session, column, !class_options.empty());
        if (!class_options.empty()) text += " (" + option_list(class_options) + ")";
    }
    if (column.descending) return text + (column.nulls_first ? " DESC" : " DESC NULLS LAST");
    return text + (column.nulls_first ? " NULLS FIRST" : "");
}

std::string index_column_options(CatalogView& session, const IndexDescriptor& index,
                                 std::size_t position) {
    IndexColumn column = index.columns[position];
    const auto options = options_with_prefix(index.options, class_option_prefix(position));
    // Options follow the name of the class, even of the default class.
    if (const OperatorClass* added =
            options.empty() ? nullptr : find_extension_class(column, index.method))
        column.operator_class = added->name;
    // Otherwise a restore would choose the user-defined default class of the type.
    const TypeInfo& type = type_info(base_type(column.type).oid);
    for (const auto& [oid, each] : session.catalog().objects<OperatorClassDescriptor>())
        if ((index.method == "btree" || index.method == "hash") && column.operator_class.empty() &&
            !column.user_class && each->is_default && each->type == type.oid &&
            each->method == index.method)
            column.operator_class = default_class_name(column.type);
    return index_column_options(session, column, options);
}

std::string index_with_clause(const IndexDescriptor& index) {
    const std::vector<std::string> options = options_with_prefix(index.options, "");
    return options.empty() ? "" : " WITH (" + option_list(options) + ")";
}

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
            quoted(session, place.table->column(place.index->included[at - keys]).name));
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
        return Value::text(quoted(session, schema->name) + "." + quoted(session, relation->name));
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
    std::string text = column_list(session, *table, object->columns);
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
                    quoted(session, session.catalog().schema(object->schema)->name),
                    quoted(session, object->name),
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

Result<std::string> rule_definition(CatalogView& session, const RelationDescriptor& table,
                                    const RuleDescriptor& rule, bool pretty) {
    const CatalogNames names{session.catalog(), pretty ? session.search_path() : std::vector<Oid>{},
                             session.format().quotes_all_names};
    std::string text = fmt::format("CREATE RULE {} AS\n    ON {} TO {}", quoted(session, rule.name),
                                   operation_name(rule.event), names.relation(table.oid));
    if (rule.condition)
        text += "\n   WHERE " + TRY(shown_expression(session, rule.condition, &table, pretty));
    text += rule.instead ? " DO INSTEAD " : " DO ";
    if (rule.actions.empty()) return text + "NOTHING;";
    if (rule.actions.size() == 1) {
        const std::string action =
            TRY(shown_expression(session, rule.actions.front(), &table, pretty));
        if (action.starts_with('\n')) text.pop_back();
        return text + action + ";";
    }
    text += '(';
    for (const StoredTree& action : rule.actions)
        text += TRY(shown_expression(session, action, &table, pretty)) + ";\n";
    return text + ");";
}

Result<std::string> partition_key_definition(CatalogView& session,
                                             const RelationDescriptor& table) {
    std::string columns;
    const char strategy = table.partition_key->strategy;
    for (IndexColumn column : table.partition_key->columns) {
        const Oid by_default = default_class_of(
            column.type.oid, strategy == 'h' ? ClassMethod::kHash : ClassMethod::kBtree);
        if (column.user_class == by_default)
            column.user_class = kInvalidOid;
        else if (!column.user_class && column.operator_class.empty())
            column.operator_class = default_class_name(column.type);
        columns += (columns.empty() ? "" : ", ") +
                   TRY(index_column_text(session, table, column, false)) +
                   index_column_options(session, column);
    }
    return fmt::format("{} ({})",
                       strategy == 'l'   ? "LIST"
                       : strategy == 'r' ? "RANGE"
                                         : "HASH",
                       columns);
}

Result<std::string> index_definition(CatalogView& session, const RelationDescriptor& table,
                                     const IndexDescriptor& index, bool pretty) {
    CatalogNames names{session.catalog(), pretty ? session.search_path() : std::vector<Oid>{},
                       session.format().quotes_all_names};
    const ConstraintDescriptor* constraint = table.constraint_of(index);
    const bool unique = constraint ? constraint->kind != 'x' : index.unique;
    std::string text = unique ? "CREATE UNIQUE INDEX " : "CREATE INDEX ";
    text += quoted(session, index.name) + (table.partition_key ? " ON ONLY " : " ON ") +
            names.relation(table.oid) + " USING " +
            quoted_name(declared_method(index, session.catalog())) + " (";
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        text += (i ? ", " : "") + TRY(index_column_text(session, table, index.columns[i], pretty)) +
                index_column_options(session, index, i);
    }
    text += ")";
    if (!index.included.empty())
        text += " INCLUDE (" + column_list(session, table, index.included) + ")";
    if (index.nulls_not_distinct) text += " NULLS NOT DISTINCT";
    text += index_with_clause(index);
    if (index.predicate)
        text += " WHERE " + TRY(shown_expression(session, index.predicate, &table, pretty));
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

std::string foreign_key_definition(CatalogView& session, const RelationDescriptor& table,
                                   const ConstraintDescriptor& constraint) {
    RelationPtr referenced = session.catalog().relation(constraint.referenced_table);
    if (!referenced) return {};
    // psql prints what the search path needs, pg_dump sets an empty one.
    CatalogNames names = shown_names(session);
    const auto key = [&](const RelationDescriptor& of, const std::vector<std::int16_t>& columns) {
        if (!constraint.has_period) return column_list(session, of, columns);
        return column_list(session, of, std::vector(columns.begin(), columns.end() - 1)) +
               ", PERIOD " + column_list(session, of, std::vector{columns.back()});
    };
    std::string text = fmt::format("FOREIGN KEY ({}) REFERENCES {}({})",
                                   key(table, constraint.columns), names.relation(referenced->oid),
                                   key(*referenced, constraint.referenced_columns));
    if (constraint.match_type == 'f') text += " MATCH FULL";
    if (constraint.on_update != 'a')
        text += fmt::format(" ON UPDATE {}", action_name(constraint.on_update));
    if (constraint.on_delete != 'a')
        text += fmt::format(" ON DELETE {}", action_name(constraint.on_delete));
    if (!constraint.set_columns.empty())
        text += " (" + column_list(session, table, constraint.set_columns) + ")";
    return text;
}

Result<std::string> exclusion_operator_text(CatalogView& session, const std::string& name,
                                            const IndexDescriptor& index, std::size_t position) {
    if (name.starts_with(kClassStrategy)) {
        const OperatorSpec& op =
            *TRY(strategy_operator(name, index.columns[position], session.catalog()));
        const std::string shown = shown_names(session).operator_name(op);
        return shown == op.name ? shown : "OPERATOR(" + shown + ")";
    }
    const OperatorSpec* added =
        extension_operator_of(name, index.columns[position], index.method, session);
    const std::string shown = added ? shown_names(session).operator_name(*added) : name;
    return shown == name ? name : "OPERATOR(" + shown + ")";
}

Result<std::string> exclusion_definition(CatalogView& session, const RelationDescriptor& table,
                                         const IndexDescriptor& index, bool pretty) {
    const std::vector<std::string>& operators = table.constraint_of(index)->operators;
    std::string text =
        "EXCLUDE USING " + quoted_name(declared_method(index, session.catalog())) + " (";
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        text += (i ? ", " : "") + TRY(index_column_text(session, table, index.columns[i], pretty)) +
                index_column_options(session, index, i) + " WITH ";
        text +=
            TRY(exclusion_operator_text(session, operators.empty() ? "=" : operators[i], index, i));
    }
    text += ")";
    if (!index.included.empty())
        text += " INCLUDE (" + column_list(session, table, index.included) + ")";
    text += index_with_clause(index);
    if (index.predicate)
        text += " WHERE (" + TRY(shown_expression(session, index.predicate, &table, pretty)) + ")";
    return text;
}

}  // namespace

Result<std::string> constraint_definition(CatalogView& session, const RelationDescriptor& table,
                                          const ConstraintDescriptor& constraint, bool pretty) {
    std::string text;
    if (constraint.kind == 'f') {
        text = foreign_key_definition(session, table, constraint);
    } else if (constraint.kind == 'c') {
        text = "CHECK (" + TRY(shown_expression(session, constraint.check, &table, pretty)) + ")";
        if (constraint.no_inherit) text += " NO INHERIT";
    } else if (constraint.kind == 'x') {
        text =
            TRY(exclusion_definition(session, table, *table.find_index(constraint.index), pretty));
    } else {
        const IndexDescriptor* index = table.find_index(constraint.index);
        text = constraint.kind == 'p' ? "PRIMARY KEY" : "UNIQUE";
        if (index && index->nulls_not_distinct) text += " NULLS NOT DISTINCT";
        text += " (" + column_list(session, table, constraint.columns) +
                (constraint.has_period ? " WITHOUT OVERLAPS)" : ")");
        if (index && !index->included.empty())
            text += " INCLUDE (" + column_list(session, table, index->included) + ")";
    }
    if (constraint.deferrable) text += " DEFERRABLE";
    if (constraint.deferred) text += " INITIALLY DEFERRED";
    if (constraint.not_enforced) return text + " NOT ENFORCED";
    return constraint.validated ? text : text + " NOT VALID";
}

std::span<const FunctionSpec> definition_functions() {
    return kDefinitionFunctions;
}

}  // namespace aerolith
