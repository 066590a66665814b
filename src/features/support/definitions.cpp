#include "features/support/definitions.h"

#include "catalog/built_in_classes.h"
#include "catalog/extension_points.h"
#include "catalog/index_methods.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/option_prefixes.h"
#include "catalog/user_index_methods.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/indexes/exclusion_operators.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/operator_family.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/triggers/row_triggers.h"
#include "functions/text/text_functions.h"
#include "session/names.h"
#include "session/state/stored_text.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string operator_class_text(CatalogView& session, const IndexColumn& column, bool has_options) {
    const Catalog& catalog = session.catalog();
    if (const auto own = operator_class_by_oid(column.user_class, catalog)) {
        if (std::ranges::count(session.search_path(), own->schema) > 0)
            return shown_name(session, own->name);
        return shown_name(session, catalog.schema(own->schema)->name) + "." +
               shown_name(session, own->name);
    }
    const ExtensionDescriptor* extension = nullptr;
    for (const OperatorClass* each : extension_operator_classes())
        if ((!each->is_default || has_options) && each->name == column.operator_class)
            extension = find_extension(each->extension, session);
    const SchemaDescriptor* schema = extension ? catalog.schema(extension->schema) : nullptr;
    if (!schema || std::ranges::count(session.search_path(), schema->oid) > 0)
        return quoted_name(column.operator_class);
    return shown_name(session, schema->name) + "." + column.operator_class;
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
        if (!constraint.has_period) return shown_columns(session, of, columns);
        return shown_columns(session, of, std::vector(columns.begin(), columns.end() - 1)) +
               ", PERIOD " + shown_columns(session, of, std::vector{columns.back()});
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
        text += " (" + shown_columns(session, table, constraint.set_columns) + ")";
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
        text += " INCLUDE (" + shown_columns(session, table, index.included) + ")";
    text += index_with_clause(index);
    if (index.predicate)
        text += " WHERE (" + TRY(shown_expression(session, index.predicate, &table, pretty)) + ")";
    return text;
}

}  // namespace

std::string shown_name(CatalogView& session, std::string_view name) {
    return quoted_name(name, session.format().quotes_all_names);
}

std::string shown_columns(CatalogView& session, const RelationDescriptor& table,
                          const std::vector<std::int16_t>& numbers) {
    std::string text;
    for (std::int16_t number : numbers)
        text += (text.empty() ? "" : ", ") + shown_name(session, table.column(number).name);
    return text;
}

Result<std::string> index_column_text(CatalogView& session, const RelationDescriptor& table,
                                      const IndexColumn& column, bool pretty) {
    if (column.number != 0) return shown_name(session, table.column(column.number).name);
    std::string text = TRY(shown_expression(session, column.expression, &table, pretty));
    // A function call stands alone in an index; anything else needs parentheses.
    bool call = text.ends_with(')') && !text.starts_with('(');
    return call ? text : "(" + text + ")";
}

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
    std::string text =
        fmt::format("CREATE RULE {} AS\n    ON {} TO {}", shown_name(session, rule.name),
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
    text += shown_name(session, index.name) + (table.partition_key ? " ON ONLY " : " ON ") +
            names.relation(table.oid) + " USING " +
            quoted_name(declared_method(index, session.catalog())) + " (";
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        text += (i ? ", " : "") + TRY(index_column_text(session, table, index.columns[i], pretty)) +
                index_column_options(session, index, i);
    }
    text += ")";
    if (!index.included.empty())
        text += " INCLUDE (" + shown_columns(session, table, index.included) + ")";
    if (index.nulls_not_distinct) text += " NULLS NOT DISTINCT";
    text += index_with_clause(index);
    if (index.predicate)
        text += " WHERE " + TRY(shown_expression(session, index.predicate, &table, pretty));
    return text;
}

Result<std::string> constraint_definition(CatalogView& session, const RelationDescriptor& table,
                                          const ConstraintDescriptor& constraint, bool pretty) {
    std::string text;
    if (constraint.kind == 'f') {
        text = foreign_key_definition(session, table, constraint);
    } else if (constraint.kind == 'c') {
        text = "CHECK (" + TRY(shown_expression(session, constraint.check, &table, pretty)) + ")";
        if (constraint.no_inherit) text += " NO INHERIT";
    } else if (constraint.kind == 'n') {
        text = "NOT NULL " + shown_columns(session, table, constraint.columns);
        if (constraint.no_inherit) text += " NO INHERIT";
    } else if (constraint.kind == 'x') {
        text =
            TRY(exclusion_definition(session, table, *table.find_index(constraint.index), pretty));
    } else {
        const IndexDescriptor* index = table.find_index(constraint.index);
        text = constraint.kind == 'p' ? "PRIMARY KEY" : "UNIQUE";
        if (index && index->nulls_not_distinct) text += " NULLS NOT DISTINCT";
        text += " (" + shown_columns(session, table, constraint.columns) +
                (constraint.has_period ? " WITHOUT OVERLAPS)" : ")");
        if (index && !index->included.empty())
            text += " INCLUDE (" + shown_columns(session, table, index->included) + ")";
    }
    if (constraint.deferrable) text += " DEFERRABLE";
    if (constraint.deferred) text += " INITIALLY DEFERRED";
    if (constraint.not_enforced) return text + " NOT ENFORCED";
    return constraint.validated ? text : text + " NOT VALID";
}

Result<std::string> trigger_definition(CatalogView& session, const RelationDescriptor& table,
                                       const TriggerDescriptor& trigger, bool pretty) {
    const Catalog& catalog = session.catalog();
    std::string text = trigger.constraint ? "CREATE CONSTRAINT TRIGGER " : "CREATE TRIGGER ";
    text += quoted_name(trigger.name);
    text += trigger.timing == 'b' ? " BEFORE" : trigger.timing == 'a' ? " AFTER" : " INSTEAD OF";
    std::string_view separator = " ";
    for (const auto& [event, word] : {std::pair(TriggerDescriptor::kInsert, "INSERT"),
                                      std::pair(TriggerDescriptor::kDelete, "DELETE"),
                                      std::pair(TriggerDescriptor::kUpdate, "UPDATE"),
                                      std::pair(TriggerDescriptor::kTruncate, "TRUNCATE")}) {
        if (!(trigger.events & event)) continue;
        text.append(separator).append(word);
        separator = " OR ";
        if (event != TriggerDescriptor::kUpdate) continue;
        for (std::size_t i = 0; i < trigger.columns.size(); ++i)
            text += (i ? ", " : " OF ") + quoted_name(table.column(trigger.columns[i]).name);
    }
    const CatalogNames names{catalog, pretty ? session.search_path() : std::vector<Oid>{}};
    text += " ON " + names.relation(table.oid);
    if (trigger.constraint) {
        if (trigger.referenced_table) text += " FROM " + names.relation(trigger.referenced_table);
        text += trigger.deferrable ? " DEFERRABLE" : " NOT DEFERRABLE";
        text += trigger.deferred ? " INITIALLY DEFERRED" : " INITIALLY IMMEDIATE";
    }
    if (!trigger.old_table.empty() || !trigger.new_table.empty()) {
        text += " REFERENCING";
        if (!trigger.old_table.empty()) text += " OLD TABLE AS " + quoted_name(trigger.old_table);
        if (!trigger.new_table.empty()) text += " NEW TABLE AS " + quoted_name(trigger.new_table);
    }
    text += trigger.each_row ? " FOR EACH ROW" : " FOR EACH STATEMENT";
    if (trigger.when)
        text += " WHEN (" + TRY(shown_expression(session, trigger.when, &table, pretty)) + ")";
    const RoutinePtr routine = catalog.routines().find(trigger.function);
    text += " EXECUTE FUNCTION ";
    if (const ScalarFunction* built_in = routine ? nullptr : catalog.function(trigger.function);
        built_in && !built_in->signature.schema.empty())
        text += quoted_name(built_in->signature.schema) + ".";
    text += (routine ? shown_routine(session, routine->descriptor)
                     : quoted_name(function_name(trigger.function))) +
            "(";
    for (std::size_t i = 0; i < trigger.arguments.size(); ++i) {
        if (i) text += ", ";
        quote_literal(trigger.arguments[i], text);
    }
    return text + ")";
}

}  // namespace aerolith
