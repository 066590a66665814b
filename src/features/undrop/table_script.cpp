#include "features/undrop/table_script.h"

#include <fmt/ranges.h>

#include "catalog/column_masks.h"
#include "catalog/generated_columns.h"
#include "catalog/partitions.h"
#include "catalog/table_options.h"
#include "ddl/names.h"
#include "ddl/tables/expiry_options.h"
#include "features/catalog_functions/definitions.h"
#include "features/catalog_functions/programs.h"
#include "features/undrop/namesakes.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"
#include "planner/deparse/node_simplicity.h"
#include "session/backend/backend.h"
#include "session/state/stored_text.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<CatalogPtr> with_free_names(const PastTables& past, Backend& session) {
    const Catalog& now = session.catalog();
    auto named = std::make_shared<Catalog>(*past.catalog);
    // Extensions are looked up under the OID of the session's database.
    auto database = std::make_shared<DatabaseDescriptor>(*named->databases().at(past.database));
    database->oid = session.database();
    named->add(std::move(database));
    std::map<Oid, std::vector<std::string>> taken;  // by schema
    std::vector<RelationPtr> relations = past.sequences();
    relations.insert(relations.begin(), past.tables.begin(), past.tables.end());
    for (const RelationPtr& old : relations)
        if (past.names.contains(old->oid)) taken[old->schema].push_back(past.names.at(old->oid));
    for (const RelationPtr& old : relations) {
        const std::string& schema_name = past.catalog->schema(old->schema)->name;
        const SchemaDescriptor* schema = now.find_schema(schema_name);
        if (!schema)
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", schema_name)
                .hint("Create it first.");
        const auto is_in_use = [&](const std::string& name) {
            return now.find_relation(schema->oid, name) || now.find_index(schema->oid, name).index;
        };
        std::vector<std::string>& others = taken[old->schema];
        const auto free_name = [&](const std::string& name) {
            const bool is_free = !is_in_use(name) && std::ranges::count(others, name) == 0;
            return others.emplace_back(
                is_free ? name : choose_name(name, "", "restored", schema->oid, session, others));
        };
        auto relation = std::make_shared<RelationDescriptor>(*old);
        const auto asked = past.names.find(old->oid);
        if (asked != past.names.end() && is_in_use(asked->second))
            return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", asked->second)
                .hint("Give it another name with AS.");
        relation->name = asked != past.names.end() ? asked->second : free_name(old->name);
        for (IndexDescriptor& index : relation->indexes) {
            index.name = free_name(index.name);
            for (ConstraintDescriptor& constraint : relation->constraints)
                if (constraint.oid == index.constraint) constraint.name = index.name;
        }
        named->remove_relation(old->oid);
        named->add(std::move(relation));
    }
    return CatalogPtr(std::move(named));
}

/// Formats "name=value" options as the OPTIONS clause of a foreign table or column.
std::string foreign_options_sql(const std::vector<std::string>& options) {
    std::string sql;
    for (const std::string& option : options) {
        const std::size_t equals = option.find('=');
        sql += (sql.empty() ? " OPTIONS (" : ", ") + quoted_name(option.substr(0, equals)) + " ";
        quote_literal(option.substr(equals + 1), sql);
    }
    return sql.empty() ? sql : sql + ")";
}

/// REQUIRES: the session's current catalog is the script's, and its search path is empty.
class ScriptWriter {
  public:
    ScriptWriter(const PastTables& past, const Catalog& now, TableScript& script, Backend& session)
        : past_(past), now_(now), script_(script), session_(session) {}

    Status write() {
        std::vector<RelationPtr> tables;
        tables.reserve(past_.tables.size());
        for (const RelationPtr& old : past_.tables) tables.push_back(named_.relation(old->oid));
        for (const RelationPtr& table : tables) TRY(create(*table));
        for (const RelationPtr& old : sequences_) create_sequence(*named_.relation(old->oid));
        // Like pg_dump, complete each table before attaching it to its parents.
        for (const RelationPtr& table : tables) add_own_parts(*table);
        for (const RelationPtr& table : tables) join_parents(*table);
        for (const RelationPtr& table : tables) add_ties(*table);
        return {};
    }

  private:
    std::string name_of(Oid relation) const { return CatalogNames{named_, {}}.relation(relation); }
    std::string alter(const RelationDescriptor& table) const {
        return "ALTER TABLE " + name_of(table.oid);
    }
    void add_first(std::string sql) { script_.before_rows.push_back({std::move(sql)}); }
    void add(Result<std::string> sql, std::string part) {
        if (sql.ok())
            script_.after_rows.push_back({std::move(*sql), std::move(part)});
        else
            script_.after_rows.push_back({{}, std::move(part), sql.error().message()});
    }
    /// Returns `sql`, or an error if it would now refer to objects of another role.
    Result<std::string> checked(Result<std::string> sql, const std::vector<StoredTree>& trees,
                                Oid object = kInvalidOid) const {
        for (const StoredTree& tree : trees) TRY(check_name_not_hijacked(tree, past_, now_));
        TRY(check_name_not_hijacked(object, past_, now_));
        return sql;
    }
    Result<std::string> expression_sql(const StoredTree& tree,
                                       const RelationDescriptor& table) const {
        return checked(shown_expression(session_, tree, &table), {tree});
    }
    static std::vector<StoredTree> trees_in(std::span<const IndexColumn> key,
                                            StoredTree predicate = {}) {
        std::vector<StoredTree> trees{std::move(predicate)};
        for (const IndexColumn& column : key) trees.push_back(column.expression);
        return trees;
    }
    static std::string part_of(const RelationDescriptor& table, std::string_view kind,
                               std::string_view name) {
        return fmt::format("{} \"{}\" of table \"{}\"", kind, name, table.name);
    }
    Result<std::string> constraint_sql(const RelationDescriptor& table,
                                       const ConstraintDescriptor& constraint) const {
        const IndexDescriptor* index =
            constraint.kind == 'x' ? table.find_index(constraint.index) : nullptr;
        return fmt::format("CONSTRAINT {} {}", quoted_name(constraint.name),
                           TRY(checked(constraint_definition(session_, table, constraint, false),
                                       index ? trees_in(index->columns, index->predicate)
                                             : std::vector{constraint.check},
                                       constraint.referenced_table)));
    }
    /// A table restored under a new name is not attached to the original table's parent.
    bool returns_to(Oid parent, const RelationDescriptor& table) const {
        return past_.has(parent) || table.name == past_.catalog->relation(table.oid)->name;
    }

    Result<std::string> column_sql(const RelationDescriptor& table,
                                   const ColumnDescriptor& column) const {
        std::string sql =
            quoted_name(column.name) + " " +
            (column.type.oid < kFirstCatalogType ? type_text(column.type)
                                                 : CatalogNames{now_, {}}.type(column.type));
        sql += foreign_options_sql(column.foreign_options);
        TRY(check_name_not_hijacked(user_collation_oid(column.collation), past_, now_));
        if (!column.collation.empty())
            sql += " COLLATE " + CatalogNames{named_, {}}.collation(column.collation);
        if (column.generated)
            sql += " GENERATED ALWAYS AS (" + TRY(expression_sql(column.default_value, table)) +
                   ") " + std::string(generation_keyword(column));
        return column.not_null ? sql + " NOT NULL" : sql;
    }

    Status create(RelationDescriptor table) {
        std::vector<std::string> elements;
        for (const ColumnDescriptor& column : table.columns)
            if (!column.dropped) elements.push_back(TRY(column_sql(table, column)));
        for (const ConstraintDescriptor& constraint : table.constraints)
            if (constraint.kind == 'p') elements.push_back(TRY(constraint_sql(table, constraint)));
        if (const auto server = named_.objects<ForeignServerDescriptor>().find(table.server)) {
            add_first(fmt::format("CREATE FOREIGN TABLE {} ({}) SERVER {}{}", name_of(table.oid),
                                  fmt::join(elements, ", "), quoted_name(server->name),
                                  foreign_options_sql(table.options)));
            return {};
        }
        std::string sql = fmt::format("CREATE {}TABLE {} ({})", table.unlogged ? "UNLOGGED " : "",
                                      name_of(table.oid), fmt::join(elements, ", "));
        if (table.partition_key)
            sql += " PARTITION BY " + TRY(checked(partition_key_definition(session_, table),
                                                  trees_in(table.partition_key->columns)));
        const Oid other = table.sharding.colocated_with;
        if (!past_.is_of_this_cluster || !now_.relation(other))
            table.sharding.colocated_with = kInvalidOid;
        std::erase_if(table.options, is_expiry_option);  // see expiry_sql()
        if (const std::vector<std::string> options = table_options(table, now_); !options.empty())
            sql += " WITH (" + option_list(options) + ")";
        add_first(std::move(sql));
        return {};
    }

    void create_sequence(const RelationDescriptor& relation) {
        const SequenceDescriptor& sequence = *relation.sequence;
        const RelationPtr table = named_.relation(sequence.owner_table);
        const ColumnDescriptor& column = table->column(sequence.owner_column);
        const std::string options =
            fmt::format("START {} INCREMENT {} MINVALUE {} MAXVALUE {} CACHE {} {}CYCLE",
                        sequence.start, sequence.increment, sequence.minimum, sequence.maximum,
                        sequence.cache, sequence.cycle ? "" : "NO ");
        if (sequence.is_identity)
            add_first(fmt::format("{} ALTER {} ADD GENERATED {} AS IDENTITY (SEQUENCE NAME {} {})",
                                  alter(*table), quoted_name(column.name),
                                  column.identity == 'a' ? "ALWAYS" : "BY DEFAULT",
                                  name_of(relation.oid), options));
        else
            add_first(fmt::format("CREATE SEQUENCE {} AS {} {} OWNED BY {}.{}",
                                  name_of(relation.oid), format_type(sequence.type), options,
                                  name_of(table->oid), quoted_name(column.name)));
    }

    Result<std::string> default_sql(const RelationDescriptor& table,
                                    const ColumnDescriptor& column) const {
        return fmt::format("{} ALTER {} SET DEFAULT {}", alter(table), quoted_name(column.name),
                           TRY(expression_sql(column.default_value, table)));
    }

    void add_own_parts(const RelationDescriptor& table) {
        for (const ColumnDescriptor& column : table.columns)
            if (!column.dropped && !column.generated && !column.identity && column.default_value)
                add(default_sql(table, column),
                    part_of(table, "the default of column", column.name));
        for (const ConstraintDescriptor& constraint : table.constraints)
            if (constraint.kind != 'p' && constraint.kind != 'f') add_constraint(table, constraint);
        for (const IndexDescriptor& index : table.indexes)
            if (index.constraint == kInvalidOid && index.valid)
                add(checked(index_definition(session_, table, index, false),
                            trees_in(index.columns, index.predicate)),
                    part_of(table, "index", index.name));
        if (table.of_type)
            add(checked(fmt::format("{} OF {}", alter(table),
                                    CatalogNames{named_, {}}.type({table.of_type})),
                        {}, table.of_type),
                fmt::format("the type of table \"{}\"", table.name));
        if (const auto tablespace = named_.objects<TablespaceDescriptor>().find(table.tablespace))
            add(alter(table) + " SET TABLESPACE " + quoted_name(tablespace->name),
                part_of(table, "tablespace", tablespace->name));
    }

    void add_constraint(const RelationDescriptor& table, const ConstraintDescriptor& constraint) {
        Result<std::string> sql = constraint_sql(table, constraint);
        if (sql.ok()) sql->insert(0, alter(table) + " ADD ");
        add(std::move(sql), part_of(table, "constraint", constraint.name));
    }

    void join_parents(const RelationDescriptor& table) {
        for (const Oid parent : table.parents) {
            if (!returns_to(parent, table)) continue;
            add(checked(table.partition_bound
                            ? fmt::format("ALTER TABLE {} ATTACH PARTITION {} {}", name_of(parent),
                                          name_of(table.oid),
                                          bound_text(table, named_, FormatSettings()))
                            : fmt::format("{} INHERIT {}", alter(table), name_of(parent)),
                        {}, parent),
                past_.has(parent) ? "" : part_of(table, "parent", named_.relation(parent)->name));
        }
    }

    /// Adds the elements that refer to other objects. An attached partition inherits those of its parent.
    void add_ties(const RelationDescriptor& table) {
        const bool is_attached = table.partition_bound && returns_to(table.parents.front(), table);
        for (const ConstraintDescriptor& constraint : table.constraints)
            if (constraint.kind == 'f' && !(constraint.parent && is_attached))
                add_constraint(table, constraint);
        for (const TriggerDescriptor& trigger : table.triggers)
            if (!(trigger.parent && is_attached))
                add(checked(trigger_definition(session_, table, trigger, false), {trigger.when},
                            trigger.function),
                    part_of(table, "trigger", trigger.name));
        for (const RuleDescriptor& rule : table.rules)
            add(checked(checked(rule_definition(session_, table, rule, false), rule.actions),
                        {rule.condition}),
                part_of(table, "rule", rule.name));
        if (Result<std::string> policies = policies_sql(table);
            !policies.ok() || !policies->empty())
            add(std::move(policies), fmt::format("every policy of table \"{}\"", table.name));
        for (const PolicyDescriptor& policy : table.policies)
            if (policy.command == kMaskCommand) add_mask(table, policy);
        if (table.expiry)
            add(expiry_sql(table), fmt::format("row expiry of table \"{}\"", table.name));
    }

    Result<std::string> expiry_sql(const RelationDescriptor& table) const {
        std::vector<std::string> options{
            fmt::format("{}={}", kExpirationExpression, TRY(expression_sql(table.expiry, table)))};
        std::ranges::copy_if(table.options, std::back_inserter(options), is_expiry_option);
        return fmt::format("{} SET ({})", alter(table), option_list(options));
    }

    /// Restores all policies or none: without a restrictive policy, the others would expose too many rows.
    Result<std::string> policies_sql(const RelationDescriptor& table) const {
        std::string sql;
        for (const PolicyDescriptor& policy : table.policies)
            if (policy.command != kMaskCommand) sql += TRY(policy_sql(table, policy));
        return sql;
    }

    /// Creates the mask with the value NULL first, so that the column stays hidden if the expression is skipped.
    void add_mask(const RelationDescriptor& table, const PolicyDescriptor& mask) {
        const std::vector<std::string> roles = remaining_roles(mask);
        if (roles.empty()) return;
        const std::string name =
            fmt::format("POLICY {} ON {}", quoted_name(mask.name), name_of(table.oid));
        add(fmt::format("CREATE {} TO {} USING (aerolith.mask({}, NULL))", name,
                        fmt::join(roles, ", "),
                        quoted_name(table.column(column_of_mask(*mask.visible)).name, true)),
            part_of(table, "mask", mask.name));
        Result<std::string> sql = expression_sql(mask.visible, table);
        if (sql.ok()) *sql = fmt::format("ALTER {} USING ({})", name, *sql);
        add(std::move(sql), part_of(table, "the expression of mask", mask.name));
    }

    std::vector<std::string> remaining_roles(const PolicyDescriptor& policy) const {
        std::vector<std::string> roles;
        for (const Oid old : policy.roles)
            if (const RoleDescriptor* role = past_.role_now(old, now_))
                roles.push_back(quoted_name(role->name, true));
        if (policy.roles.empty()) roles.emplace_back("PUBLIC");
        return roles;
    }

    /// Returns an empty string if none of the policy's roles still exists.
    Result<std::string> policy_sql(const RelationDescriptor& table,
                                   const PolicyDescriptor& policy) const {
        const std::vector<std::string> roles = remaining_roles(policy);
        if (roles.empty()) return std::string();
        constexpr std::string_view kLetters = "rawd*";
        constexpr const char* kCommands[] = {"SELECT", "INSERT", "UPDATE", "DELETE", "ALL"};
        std::string sql =
            fmt::format("CREATE POLICY {} ON {} AS {} FOR {} TO {}", quoted_name(policy.name),
                        name_of(table.oid), policy.permissive ? "PERMISSIVE" : "RESTRICTIVE",
                        kCommands[kLetters.find(policy.command)], fmt::join(roles, ", "));
        if (policy.visible) sql += " USING (" + TRY(expression_sql(policy.visible, table)) + ")";
        if (policy.writable)
            sql += " WITH CHECK (" + TRY(expression_sql(policy.writable, table)) + ")";
        return sql + ";";
    }

    const PastTables& past_;
    const Catalog& now_;
    TableScript& script_;
    Backend& session_;
    const Catalog& named_ = *script_.named;
    const std::vector<RelationPtr> sequences_ = past_.sequences();
};

}  // namespace

Result<TableScript> write_table_script(const PastTables& past, Backend& session) {
    TableScript script{TRY(with_free_names(past, session))};
    const auto now = session.catalog_state().replaced_by(script.named);
    const auto search_path = session.catalog_state().without_search_path();
    TRY(ScriptWriter(past, *now.outer(), script, session).write());
    return script;
}

}  // namespace aerolith
