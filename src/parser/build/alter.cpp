#include "parser/ast/alter_object.h"
#include "parser/ast/create_extension.h"
#include "parser/ast/database.h"
#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/role.h"
#include "parser/ast/sequence.h"
#include "parser/ast/setting.h"
#include "parser/ast/table_ref.h"
#include "parser/build/alter_table.h"
#include "parser/build/create_relation.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/session_statements.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

const ast::SetStatement* set_or_reset(BuildContext& b, Cursor& c) {
    if (c.is_rule(sql::RuleResetStatement)) return reset(b, c.enter());
    auto* set = b.make<ast::SetStatement>(b.place(c.token()));
    c.accept(sql::K_SET);
    setting_clause(b, c.enter(), *set);
    return set;
}

}  // namespace

const ast::Statement* alter_extension(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    c.accept(sql::K_EXTENSION);
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.name = plain_name(b, ident(b, c), object.location);
    if (c.is(sql::K_SET)) return alter_object(b, ast::ObjectType::kExtension, object, c, location);
    auto* alter = b.make<ast::AlterExtensionStatement>(location);
    alter->name = object.name.base();
    if (c.accept(sql::K_UPDATE)) {
        if (c.accept(sql::K_TO)) alter->version = extension_version(b, c);
        return alter;
    }
    using Action = ast::AlterExtensionStatement::Action;
    alter->action = c.is(sql::K_ADD) ? Action::kAdd : Action::kDrop;
    c.skip();
    std::tie(alter->object_type, alter->object) = any_object(b, c.enter());
    return alter;
}

const ast::Statement* alter_sequence(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_SEQUENCE);
    bool if_exists = flag(c, sql::RuleIfExists);
    ast::RelationName name = relation_name(b, c.enter());
    if (c.is_rule(sql::RuleSequenceOption)) {
        auto* alter = b.make<ast::AlterSequenceStatement>(location);
        alter->sequence = name;
        alter->if_exists = if_exists;
        alter->options = sequence_options(b, c);
        return alter;
    }
    auto* sequence = b.make<ast::RelationRef>(name.location);
    sequence->name = name;
    return alter_relation(b, ast::ObjectType::kSequence, *sequence, if_exists, c);
}

const ast::Statement* alter_schema(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_SCHEMA);
    ast::ObjectReference schema;
    schema.location = b.place(c.token());
    schema.name = plain_name(b, ident(b, c), schema.location);
    if (c.accept(sql::K_RENAME)) {
        auto* rename = b.make<ast::RenameStatement>(location);
        rename->object_type = ast::ObjectType::kSchema;
        rename->object = schema;
        c.accept(sql::K_TO);
        rename->new_name = ident(b, c);
        return rename;
    }
    auto* owner = b.make<ast::AlterOwnerStatement>(location);
    owner->object_type = ast::ObjectType::kSchema;
    owner->object = schema;
    c.accept(sql::K_OWNER);
    c.accept(sql::K_TO);
    owner->owner = b.keep(role_spec(b, c.enter()));
    return owner;
}

const ast::Statement* alter_large_object(BuildContext& b, Cursor c) {
    auto* owner = b.make<ast::AlterOwnerStatement>(b.place(c.token()));
    owner->object_type = object_type(c);
    owner->object.location = b.place(c.token());
    owner->object.name =
        plain_name(b, b.arena().copy(number_text(b, c.token())), owner->object.location);
    c.skip();
    c.accept(sql::K_OWNER);
    c.accept(sql::K_TO);
    owner->owner = b.keep(role_spec(b, c.enter()));
    return owner;
}

const ast::Statement* alter_database(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_DATABASE);
    ast::ObjectReference database;
    database.location = b.place(c.token());
    database.name = plain_name(b, ident(b, c), database.location);
    if (c.accept(sql::K_RENAME)) {
        auto* rename = b.make<ast::RenameStatement>(location);
        rename->object_type = ast::ObjectType::kDatabase;
        rename->object = database;
        c.accept(sql::K_TO);
        rename->new_name = ident(b, c);
        return rename;
    }
    if (c.accept(sql::K_OWNER)) {
        auto* owner = b.make<ast::AlterOwnerStatement>(location);
        owner->object_type = ast::ObjectType::kDatabase;
        owner->object = database;
        c.accept(sql::K_TO);
        owner->owner = b.keep(role_spec(b, c.enter()));
        return owner;
    }
    auto* alter = b.make<ast::AlterDatabaseStatement>(location);
    alter->name = database.name.base();
    if (c.is_rule(sql::RuleResetStatement)) {
        alter->set = reset(b, c.enter());
        return alter;
    }
    if (c.accept(sql::K_REFRESH)) {
        alter->refresh_collation_version = true;
        return alter;
    }
    std::vector<ast::Option> options;
    if (c.accept(sql::K_SET)) {
        if (c.is_rule(sql::RuleSettingClause)) {
            auto* set = b.make<ast::SetStatement>(b.place(c.token()));
            setting_clause(b, c.enter(), *set);
            alter->set = set;
        } else {
            ast::Option option = word_option("tablespace", b.place(c.token()));
            c.skip();
            option.type = ast::Option::Type::kString;
            option.text = ident(b, c);
            options.push_back(option);
        }
    }
    c.accept(sql::K_WITH);
    while (c.is_rule(sql::RuleDatabaseOption)) options.push_back(database_option(b, c.enter()));
    alter->options = b.list(options);
    return alter;
}

const ast::Statement* alter_role(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.skip();
    std::uint32_t all_token = c.token();
    bool all = c.accept(sql::K_ALL);
    ast::RoleSpec role;
    if (!all) role = role_spec(b, c.enter());
    if (c.accept(sql::K_RENAME)) {
        auto* rename = b.make<ast::RenameStatement>(location);
        rename->object_type = ast::ObjectType::kRole;
        rename->object.name = plain_name(b, role.name, role.location);
        c.accept(sql::K_TO);
        rename->new_name = ident(b, c);
        return rename;
    }
    if (c.is(sql::K_IN) || c.is(sql::K_SET) || c.is_rule(sql::RuleResetStatement)) {
        auto* alter = b.make<ast::AlterRoleSetStatement>(location);
        alter->all_roles = all;
        alter->role = role;
        if (c.accept(sql::K_IN)) {
            c.accept(sql::K_DATABASE);
            alter->database = ident(b, c);
        }
        alter->set = set_or_reset(b, c);
        return alter;
    }
    auto* alter = b.make<ast::AlterRoleStatement>(location);
    alter->role = role;
    c.accept(sql::K_WITH);
    if (all) b.syntax_error(all_token + 1);
    alter->options = role_options(b, c);
    return alter;
}

const ast::Statement* alter_group(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_GROUP);
    ast::RoleSpec role = role_spec(b, c.enter());
    if (c.accept(sql::K_RENAME)) {
        auto* rename = b.make<ast::RenameStatement>(location);
        rename->object_type = ast::ObjectType::kRole;
        rename->object.name = plain_name(b, role.name, role.location);
        c.accept(sql::K_TO);
        rename->new_name = ident(b, c);
        return rename;
    }
    auto* alter = b.make<ast::AlterRoleStatement>(location);
    alter->role = role;
    alter->action = c.is(sql::K_ADD) ? 1 : -1;
    c.skip();
    c.skip();
    ast::RoleOption members;
    members.option = word_option("rolemembers", b.place(c.token()));
    members.roles = role_list(b, c.enter());
    alter->options = b.one(members);
    return alter;
}

const ast::Statement* alter_system(BuildContext& b, Cursor c) {
    auto* alter = b.make<ast::AlterSystemStatement>(b.verb_place(c));
    c.accept(sql::K_SYSTEM);
    alter->set = set_or_reset(b, c);
    return alter;
}

}  // namespace aerolith::build
