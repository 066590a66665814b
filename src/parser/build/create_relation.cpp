#include "parser/build/create_relation.h"

#include "parser/ast/create_extension.h"
#include "parser/ast/create_index.h"
#include "parser/ast/create_schema.h"
#include "parser/ast/create_table.h"
#include "parser/ast/create_view.h"
#include "parser/ast/database.h"
#include "parser/ast/dml.h"
#include "parser/ast/object.h"
#include "parser/ast/sequence.h"
#include "parser/ast/table_ref.h"
#include "parser/build/create_table.h"
#include "parser/build/dml.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/resource_groups.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

// Builds role options that are not keywords, such as LOGIN and NOSUPERUSER.
ast::RoleOption role_word(std::string_view text, int location) {
    constexpr struct {
        std::string_view word, name;
        bool value;
    } kWords[] = {{"superuser", "superuser", true},
                  {"nosuperuser", "superuser", false},
                  {"createrole", "createrole", true},
                  {"nocreaterole", "createrole", false},
                  {"replication", "isreplication", true},
                  {"noreplication", "isreplication", false},
                  {"createdb", "createdb", true},
                  {"nocreatedb", "createdb", false},
                  {"login", "canlogin", true},
                  {"nologin", "canlogin", false},
                  {"bypassrls", "bypassrls", true},
                  {"nobypassrls", "bypassrls", false},
                  {"noinherit", "inherit", false}};
    for (const auto& known : kWords)
        if (known.word == text) return {boolean_option(known.name, known.value, location)};
    refuse(error(SqlState::kSyntaxError, "unrecognized role option \"{}\"", text).at(location));
}

ast::RoleOption role_option(BuildContext& b, Cursor c) {
    if (c.is_rule(sql::RuleResourceGroupClause)) return {resource_group_clause(b, c.enter())};
    const int location = b.place(c.token());
    if (c.is(sql::K_UNENCRYPTED)) {
        refuse(error(SqlState::kFeatureNotSupported, "UNENCRYPTED PASSWORD is no longer supported")
                   .hint("Remove UNENCRYPTED to store the password in encrypted form instead.")
                   .at(location));
    }
    c.accept(sql::K_ENCRYPTED);
    std::uint32_t word = c.symbol();
    std::string_view text = ident(b, c);
    switch (word) {
        case sql::K_PASSWORD:
            if (!c.is(sql::STRING)) return {word_option("password", location)};
            return {string_option("password", string_next(b, c), location)};
        case sql::K_INHERIT:
            return {boolean_option("inherit", true, location)};
        case sql::K_CONNECTION:
            c.skip();
            return {integer_option("connectionlimit", signed_integer(b, c.enter()), location)};
        case sql::K_VALID:
            c.skip();
            return {string_option("validUntil", string_next(b, c), location)};
        case sql::K_SYSID:
            return {integer_option("sysid", integer_next(b, c), location)};
        case sql::IDENT:
            return role_word(text, location);
        default:
            break;
    }
    if (word == sql::K_IN) c.skip();
    const std::string_view name = word == sql::K_IN      ? "addroleto"
                                  : word == sql::K_ADMIN ? "adminmembers"
                                                         : "rolemembers";
    return {word_option(name, location), role_list(b, c.enter())};
}

}  // namespace

const ast::Statement* create_index(BuildContext& b, Cursor c) {
    auto* index = b.make<ast::CreateIndexStatement>(b.place(c.token()));
    index->unique = c.accept(sql::K_UNIQUE);
    c.accept(sql::K_INDEX);
    index->concurrently = c.accept(sql::K_CONCURRENTLY);
    index->if_not_exists = flag(c, sql::RuleIfNotExists);
    if (!c.is(sql::K_ON)) index->name = ident(b, c);
    c.accept(sql::K_ON);
    const ast::RelationRef* table = relation(b, c.enter());
    index->relation = table->name;
    index->only = table->only;
    if (c.accept(sql::K_USING)) index->access_method = ident(b, c);
    index->elements = index_elements(b, c);
    if (c.accept(sql::K_INCLUDE)) index->including = index_elements(b, c);
    if (c.is_rule(sql::RuleNullsNotDistinct)) {
        index->nulls_not_distinct = c.enter().skipped(sql::K_NULLS).is(sql::K_NOT);
    }
    index->options = with_options(b, c);
    if (c.accept(sql::K_TABLESPACE)) index->tablespace = ident(b, c);
    if (c.accept(sql::K_WHERE)) index->where = expr_next(b, c);
    return index;
}

const ast::Statement* create_view(BuildContext& b, Cursor c) {
    auto* view = b.make<ast::CreateViewStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) view->replace = c.accept(sql::K_REPLACE);
    view->persistence = persistence(c);
    view->recursive = c.accept(sql::K_RECURSIVE);
    c.accept(sql::K_VIEW);
    view->view = relation_name(b, c.enter());
    if (c.is_rule(sql::RuleColumnList)) view->columns = identifiers(b, c.enter());
    view->options = with_options(b, c);
    c.accept(sql::K_AS);
    view->query_text = b.text_between(c.token(), c.end_token());
    view->query = query(b, c.enter());
    if (c.accept(sql::K_WITH)) {
        view->check_option =
            c.is(sql::K_LOCAL) ? ast::ViewCheckOption::kLocal : ast::ViewCheckOption::kCascaded;
    }
    return view;
}

const ast::Statement* create_materialized_view(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateTableAsStatement>(b.place(c.token()));
    auto* into = b.make<ast::IntoClause>();
    create->materialized_view = true;
    if (c.accept(sql::K_UNLOGGED)) into->persistence = ast::Persistence::kUnlogged;
    c.accept(sql::K_MATERIALIZED);
    c.accept(sql::K_VIEW);
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    into->location = b.place(c.token());
    into->relation = relation_name(b, c.enter());
    if (c.is_rule(sql::RuleColumnList)) into->columns = identifiers(b, c.enter());
    if (c.accept(sql::K_USING)) into->access_method = ident(b, c);
    into->options = with_options(b, c);
    if (c.accept(sql::K_TABLESPACE)) into->tablespace = ident(b, c);
    c.accept(sql::K_AS);
    create->query = query(b, c.enter());
    into->with_data = with_data(c);
    create->into = into;
    return create;
}

const ast::Statement* create_sequence(BuildContext& b, Cursor c) {
    auto* sequence = b.make<ast::CreateSequenceStatement>(b.place(c.token()));
    sequence->persistence = persistence(c);
    c.accept(sql::K_SEQUENCE);
    sequence->if_not_exists = flag(c, sql::RuleIfNotExists);
    sequence->sequence = relation_name(b, c.enter());
    sequence->options = sequence_options(b, c);
    return sequence;
}

ast::List<ast::Option> sequence_options(BuildContext& b, Cursor& c) {
    return rule_list(b, c, sql::RuleSequenceOption, sequence_option);
}

ast::Option sequence_option(BuildContext& b, Cursor c) {
    using Type = ast::Option::Type;
    bool negated = c.accept(sql::K_NO);
    ast::Option option = word_option({}, b.place(c.token()));
    std::uint32_t word = c.symbol();
    option.name = ident(b, c);
    if (word == sql::K_CYCLE) {
        option.type = Type::kBoolean;
        option.integer = !negated;
    } else if (word == sql::K_AS) {
        option.type = Type::kType;
        option.type_name = type_name(b, c.enter());
    } else if (word == sql::K_OWNED || word == sql::K_SEQUENCE) {
        option.name = word == sql::K_OWNED ? "owned_by" : "sequence_name";
        c.skip();
        ast::ObjectName name = c.is(sql::K_NONE) ? plain_name(b, "none", b.place(c.token()))
                                                 : object_name(b, c.enter());
        std::vector<ast::Identifier> names;
        for (std::string_view part : name.parts) names.push_back({part, name.location});
        option.type = Type::kName;
        option.names = b.list(names);
    } else {
        if (!c.is_rule()) c.accept(sql::K_BY) || c.accept(sql::K_WITH);
        if (c.is_rule(sql::RuleSignedNumber)) number_option(b, c.enter(), option);
    }
    return option;
}

const ast::Statement* create_schema(BuildContext& b, Cursor c) {
    auto* schema = b.make<ast::CreateSchemaStatement>(b.place(c.token()));
    c.accept(sql::K_SCHEMA);
    schema->if_not_exists = flag(c, sql::RuleIfNotExists);
    if (c.is_rule(sql::RuleColId)) schema->name = ident(b, c);
    if (c.accept(sql::K_AUTHORIZATION)) schema->owner = b.keep(role_spec(b, c.enter()));
    std::vector<const ast::Statement*> elements;
    while (!c.done()) {
        Cursor element = c.enter();
        int location = b.place(element.token());
        if (schema->if_not_exists) {
            refuse(error(SqlState::kFeatureNotSupported,
                         "CREATE SCHEMA IF NOT EXISTS cannot include schema elements")
                       .at(location));
        }
        elements.push_back(element.is(sql::K_CREATE) ? object_statement(b, element)
                                                     : grant(b, element.enter()));
    }
    schema->elements = b.list(elements);
    return schema;
}

const ast::Statement* create_extension(BuildContext& b, Cursor c) {
    auto* extension = b.make<ast::CreateExtensionStatement>(b.place(c.token()));
    c.accept(sql::K_EXTENSION);
    extension->if_not_exists = flag(c, sql::RuleIfNotExists);
    extension->name = ident(b, c);
    c.accept(sql::K_WITH);
    while (!c.done()) {
        if (c.accept(sql::K_SCHEMA))
            extension->schema = ident(b, c);
        else if (c.accept(sql::K_CASCADE))
            extension->cascade = true;
        else if (c.accept(sql::K_VERSION))
            extension->version = string_or_ident(b, c);
    }
    return extension;
}

const ast::Statement* create_database(BuildContext& b, Cursor c) {
    auto* database = b.make<ast::CreateDatabaseStatement>(b.place(c.token()));
    c.accept(sql::K_DATABASE);
    database->name = ident(b, c);
    c.accept(sql::K_WITH);
    database->options = rule_list(b, c, sql::RuleDatabaseOption, database_option);
    if (c.is_rule(sql::RuleAsOfClause)) {
        Cursor as_of = c.enter();
        while (!as_of.is_rule(sql::RuleExpr)) as_of.skip();
        database->as_of = expr_next(b, as_of);
    }
    return database;
}

ast::Option database_option(BuildContext& b, Cursor c) {
    if (c.is_rule(sql::RuleResourceGroupClause)) return resource_group_clause(b, c.enter());
    ast::Option option = word_option({}, b.place(c.token()));
    bool connection = c.is(sql::K_CONNECTION);
    option.name = ident(b, c);
    if (connection) {
        c.accept(sql::K_LIMIT);
        option.name = "connection_limit";
    }
    c.accept(sql::EQ);
    if (c.is(sql::K_DEFAULT)) return option;
    if (!c.is_rule(sql::RuleSignedNumber))
        return string_option(option.name, string_or_ident(b, c), option.location);
    number_option(b, c.enter(), option);
    return option;
}

const ast::Statement* create_role(BuildContext& b, Cursor c) {
    using Type = ast::CreateRoleStatement::Type;
    auto* role = b.make<ast::CreateRoleStatement>(b.place(c.token()));
    role->type = c.is(sql::K_ROLE) ? Type::kRole : c.is(sql::K_USER) ? Type::kUser : Type::kGroup;
    c.skip();
    ast::RoleSpec name = role_spec(b, c.enter());
    if (name.type == ast::RoleSpec::Type::kPublic) {
        refuse(
            error(SqlState::kReservedName, "role name \"public\" is reserved").at(name.location));
    }
    if (name.type != ast::RoleSpec::Type::kName) {
        refuse(error(SqlState::kReservedName, "{} cannot be used as a role name here",
                     name.type == ast::RoleSpec::Type::kSessionUser   ? "SESSION_USER"
                     : name.type == ast::RoleSpec::Type::kCurrentRole ? "CURRENT_ROLE"
                                                                      : "CURRENT_USER")
                   .at(name.location));
    }
    role->name = name.name;
    c.accept(sql::K_WITH);
    role->options = role_options(b, c);
    return role;
}

ast::List<ast::RoleOption> role_options(BuildContext& b, Cursor& c) {
    return rule_list(b, c, sql::RuleRoleOption, role_option);
}

}  // namespace aerolith::build
