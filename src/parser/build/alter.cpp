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

/// Translates STORAGE QUOTA into SET or RESET of the setting that stores the quota.
const ast::SetStatement* storage_quota_clause(BuildContext& b, Cursor& c) {
    auto* set = b.make<ast::SetStatement>(b.place(c.take_token()));
    if (const std::uint32_t word = c.take_token(); identifier(b, word) != "quota")
        b.syntax_error(word);
    set->name = "aerolith.storage_quota";
    if (c.is(sql::K_NONE)) {
        set->set_kind = ast::SetKind::kReset;
        return set;
    }
    auto* size = b.make<ast::Constant>(b.place(c.token()));
    size->type = ast::Constant::Type::kString;
    size->text = string_value(b, c.token());
    set->values = b.one(ast::SettingValue{size, false, nullptr, size->location});
    return set;
}

const ast::SetStatement* set_or_reset(BuildContext& b, Cursor& c) {
    if (c.is(sql::K_STORAGE)) return storage_quota_clause(b, c);
    if (c.is_rule(sql::RuleResetStatement)) return reset(b, c.enter());
    auto* set = b.make<ast::SetStatement>(b.place(c.token()));
    c.accept(sql::K_SET);
    setting_clause(b, c.enter(), *set);
    return set;
}

const ast::Statement* rename_role(BuildContext& b, const ast::RoleSpec& role, Cursor& c,
                                  int location) {
    const ast::ObjectReference object{.name = plain_name(b, role.name, role.location)};
    return alter_object(b, ast::ObjectType::kRole, object, c, location);
}

}  // namespace

const ast::Statement* alter_extension(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    c.accept(sql::K_EXTENSION);
    const ast::ObjectReference object = plain_reference(b, c);
    if (c.is(sql::K_SET)) return alter_object(b, ast::ObjectType::kExtension, object, c, location);
    auto* alter = b.make<ast::AlterExtensionStatement>(location);
    alter->name = object.name.base();
    if (c.accept(sql::K_UPDATE)) {
        if (c.accept(sql::K_TO)) alter->version = string_or_ident(b, c);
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
    const ast::ObjectReference schema = plain_reference(b, c);
    return alter_object(b, ast::ObjectType::kSchema, schema, c, location);
}

const ast::Statement* alter_large_object(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = number_reference(b, c);
    return alter_object(b, type, object, c, location);
}

const ast::Statement* alter_database(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_DATABASE);
    const ast::ObjectReference database = plain_reference(b, c);
    if (c.is(sql::K_RENAME) || c.is(sql::K_OWNER))
        return alter_object(b, ast::ObjectType::kDatabase, database, c, location);
    auto* alter = b.make<ast::AlterDatabaseStatement>(location);
    alter->name = database.name.base();
    if (c.is_rule(sql::RuleResetStatement) || c.is(sql::K_STORAGE)) {
        alter->set = set_or_reset(b, c);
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
            const int keyword = b.place(c.take_token());
            options.push_back(string_option("tablespace", ident(b, c), keyword));
        }
    }
    c.accept(sql::K_WITH);
    while (c.is_rule(sql::RuleDatabaseOption)) options.push_back(database_option(b, c.enter()));
    alter->options = b.list(options);
    return alter;
}

const ast::Statement* alter_role(BuildContext& b, Cursor c) {
    int location = b.place(c.take_token());
    std::uint32_t all_token = c.token();
    bool all = c.accept(sql::K_ALL);
    ast::RoleSpec role;
    if (!all) role = role_spec(b, c.enter());
    if (c.is(sql::K_RENAME)) return rename_role(b, role, c, location);
    if (c.is(sql::K_IN) || c.is(sql::K_SET) || c.is(sql::K_STORAGE) ||
        c.is_rule(sql::RuleResetStatement)) {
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
    if (c.is(sql::K_RENAME)) return rename_role(b, role, c, location);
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
