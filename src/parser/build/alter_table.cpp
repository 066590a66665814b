#include "parser/build/alter_table.h"

#include "parser/ast/alter_object.h"
#include "parser/ast/alter_table.h"
#include "parser/ast/constraint.h"
#include "parser/ast/create_table.h"
#include "parser/ast/option.h"
#include "parser/ast/type_name.h"
#include "parser/build/constraints.h"
#include "parser/build/create_relation.h"
#include "parser/build/create_table.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"
#include "parser/option_comment.h"

namespace aerolith::build {

namespace {

/// Reads the options of ALTER COLUMN ... SET, and those of an option comment before the closing parenthesis.
ast::List<ast::Option> column_options_with_comment(BuildContext& b, Cursor& c) {
    const std::uint32_t last = c.end_token() - 2;
    const ast::List<ast::Option> plain = storage_options(b, c.enter());
    const auto commented = read_option_comment(b.text().substr(b.token(last).end()));
    if (commented.empty()) return plain;
    std::vector<ast::Option> options(plain.begin(), plain.end());
    if (options.back().name == kOptionCommentCarrier && b.raw(last) == "0") options.pop_back();
    for (const auto& [name, value] : commented)
        options.push_back(
            string_option(b.arena().copy(name), b.arena().copy(value), b.place(last)));
    return b.list(options);
}

using Kind = ast::AlterTableKind;

const ast::Statement* rename_relation(BuildContext& b, ast::ObjectType type,
                                      const ast::RelationRef& relation, bool if_exists, Cursor c) {
    auto* rename = b.make<ast::RenameStatement>(b.place(c.token()));
    rename->object_type = type;
    rename->relation_type = type;
    rename->relation = relation.name;
    rename->only = relation.only;
    rename->if_exists = if_exists;
    c.accept(sql::K_RENAME);
    if (!c.accept(sql::K_TO)) {
        if (type == ast::ObjectType::kIndex || type == ast::ObjectType::kSequence)
            b.syntax_error(c.token());
        bool constraint = c.accept(sql::K_CONSTRAINT);
        c.accept(sql::K_COLUMN);
        rename->object_type =
            constraint ? ast::ObjectType::kTableConstraint : ast::ObjectType::kColumn;
        rename->old_name = ident(b, c);
        c.accept(sql::K_TO);
    }
    rename->new_name = ident(b, c);
    return rename;
}

void add_action(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    if (c.is_rule(sql::RuleTableConstraint)) {
        command.kind = Kind::kAddConstraint;
        command.constraint = b.keep(table_constraint(b, c.enter()));
        return;
    }
    c.accept(sql::K_COLUMN);
    command.kind = Kind::kAddColumn;
    command.missing_ok = flag(c, sql::RuleIfNotExists);
    std::uint32_t token = c.token();
    command.definition = b.keep(column_definition(b, c.enter()));
    if (command.definition->type == nullptr) b.syntax_error(token + 1);
}

void drop_action(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    command.kind = c.accept(sql::K_CONSTRAINT) ? Kind::kDropConstraint : Kind::kDropColumn;
    c.accept(sql::K_COLUMN);
    command.missing_ok = flag(c, sql::RuleIfExists);
    command.name = ident(b, c);
    command.behavior = drop_behavior(c);
}

// Builds ALTER COLUMN ... SET, including a list of identity options.
void set_column(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    Cursor start = c;
    bool is_set = c.accept(sql::K_SET);
    if (is_set && c.accept(sql::K_DEFAULT)) {
        command.kind = Kind::kSetDefault;
        command.expr = expr_next(b, c);
    } else if (is_set && c.accept(sql::K_EXPRESSION)) {
        command.kind = Kind::kSetExpression;
        command.expr = expr(b, c.skipped(sql::K_AS).skipped(sql::LP).peek());
    } else if (is_set && c.is(sql::K_NOT)) {
        command.kind = Kind::kSetNotNull;
    } else if (is_set && c.accept(sql::K_STATISTICS)) {
        command.kind = Kind::kSetStatistics;
        command.number = c.is(sql::K_DEFAULT) ? -1 : static_cast<int>(signed_integer(b, c.enter()));
    } else if (is_set && (c.is(sql::K_STORAGE) || c.is(sql::K_COMPRESSION))) {
        command.kind = c.is(sql::K_STORAGE) ? Kind::kSetStorage : Kind::kSetCompression;
        c.skip();
        command.name2 = ident(b, c);
    } else if (is_set && c.is_rule(sql::RuleOptionList)) {
        command.kind = Kind::kSetColumnOptions;
        command.options = column_options_with_comment(b, c);
    } else {
        command.kind = Kind::kSetIdentity;
        std::vector<ast::Option> options;
        for (c = start; !c.done();) {
            ast::Option option = word_option("restart", b.place(c.token()));
            if (c.accept(sql::K_RESTART)) {
                c.accept(sql::K_WITH);
                if (c.is_rule(sql::RuleSignedNumber)) number_option(b, c.enter(), option);
            } else {
                c.accept(sql::K_SET);
                if (c.is_rule(sql::RuleSequenceOption)) {
                    option = sequence_option(b, c.enter());
                } else {
                    c.accept(sql::K_GENERATED);
                    option = string_option("generated", c.is(sql::K_ALWAYS) ? "always" : "default",
                                           option.location);
                    if (!c.accept(sql::K_ALWAYS)) {
                        c.skip();
                        c.skip();
                    }
                }
            }
            options.push_back(option);
        }
        command.options = b.list(options);
    }
}

void alter_column(BuildContext& b, Cursor c, ast::AlterTableCommand& command) {
    if (c.is(sql::K_TYPE) || (c.is(sql::K_SET) && c.skipped(sql::K_SET).is(sql::K_DATA))) {
        command.kind = Kind::kAlterColumnType;
        while (!c.is_rule(sql::RuleTypeName)) c.skip();
        ast::ColumnDefinition definition;
        definition.location = b.place(c.token());
        definition.name = command.name;
        definition.type = type_name(b, c.enter());
        if (c.accept(sql::K_COLLATE)) definition.collation = object_name(b, c.enter());
        command.definition = b.keep(definition);
        if (c.accept(sql::K_USING)) command.expr = expr_next(b, c);
    } else if (c.accept(sql::K_DROP)) {
        command.kind = c.is(sql::K_DEFAULT)      ? Kind::kDropDefault
                       : c.is(sql::K_NOT)        ? Kind::kDropNotNull
                       : c.is(sql::K_EXPRESSION) ? Kind::kDropExpression
                                                 : Kind::kDropIdentity;
        c.skip();
        command.missing_ok = flag(c, sql::RuleIfExists);
    } else if (c.accept(sql::K_ADD)) {
        command.kind = Kind::kAddIdentity;
        ast::Constraint identity;
        identity.location = command.location;
        identity.kind = ast::ConstraintKind::kIdentity;
        c.accept(sql::K_GENERATED);
        identity.generated_always = c.is(sql::K_ALWAYS);
        while (!c.done() && !c.is(sql::LP)) c.skip();
        if (c.accept(sql::LP)) identity.sequence_options = sequence_options(b, c);
        command.constraint = b.keep(identity);
    } else if (c.is_rule(sql::RuleForeignOptions)) {
        command.kind = Kind::kForeignOptions;
        command.options = foreign_options(b, c, true);
    } else if (c.accept(sql::K_RESET)) {
        command.kind = Kind::kResetColumnOptions;
        command.options = storage_options(b, c.enter());
    } else {
        set_column(b, c, command);
    }
}

void alter_action_column(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    if (c.accept(sql::K_CONSTRAINT)) {
        command.kind = Kind::kAlterConstraint;
        ast::Constraint constraint;
        constraint.location = b.place(c.token());
        constraint.name = command.name = ident(b, c);
        const bool inherits = c.accept(sql::K_INHERIT);
        constraint_attributes(b, c, constraint);
        if (inherits || constraint.no_inherit) constraint.kind = ast::ConstraintKind::kNotNull;
        command.constraint = b.keep(constraint);
        return;
    }
    c.accept(sql::K_COLUMN);
    if (c.is(sql::INTEGER) &&
        (integer_value(b, c.token()) < 1 || integer_value(b, c.token()) > INT16_MAX)) {
        refuse(error(SqlState::kInvalidParameterValue,
                     "column number must be in range from 1 to 32767")
                   .at(b.place(c.token())));
    }
    command.name =
        c.is(sql::INTEGER) ? b.arena().copy(number_text(b, c.token())) : identifier(b, c.token());
    c.skip();
    alter_column(b, c.enter(), command);
}

void set_action(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    if (c.is_rule(sql::RuleOptionList)) {
        command.kind = Kind::kSetOptions;
        command.options = storage_options(b, c.enter());
    } else if (c.accept(sql::K_TABLESPACE)) {
        command.kind = Kind::kSetTablespace;
        command.name = ident(b, c);
    } else if (c.is(sql::K_LOGGED) || c.is(sql::K_UNLOGGED)) {
        command.kind = c.is(sql::K_LOGGED) ? Kind::kSetLogged : Kind::kSetUnlogged;
    } else if (c.accept(sql::K_ACCESS)) {
        command.kind = Kind::kSetAccessMethod;
        c.skip();
        if (!c.accept(sql::K_DEFAULT)) command.name = ident(b, c);
    } else {
        c.skip();
        command.kind = c.is(sql::K_CLUSTER) ? Kind::kSetWithoutCluster : Kind::kSetWithoutOids;
    }
}

void enable_action(BuildContext& b, Cursor& c, ast::AlterTableCommand& command, bool enable) {
    if (c.is(sql::K_ROW)) {
        command.kind = enable ? Kind::kEnableRowSecurity : Kind::kDisableRowSecurity;
        return;
    }
    if (c.is(sql::K_ALWAYS) || c.is(sql::K_REPLICA)) command.name2 = ident(b, c);
    bool trigger = c.is(sql::K_TRIGGER);
    c.skip();
    command.kind = trigger ? (enable ? Kind::kEnableTrigger : Kind::kDisableTrigger)
                           : (enable ? Kind::kEnableRule : Kind::kDisableRule);
    command.name = ident(b, c);
}

void partition_action(BuildContext& b, Cursor& c, ast::AlterTableCommand& command) {
    c.accept(sql::K_PARTITION);
    command.relation = relation_name(b, c.enter());
    if (c.is_rule(sql::RulePartitionBound)) command.bound = partition_bound(b, c.enter());
    if (c.is(sql::K_CONCURRENTLY)) command.number = 1;
    if (c.is(sql::K_FINALIZE)) command.number = 2;
}

// Builds the actions that apply to the whole relation.
void relation_action(BuildContext& b, Cursor& c, std::uint32_t word,
                     ast::AlterTableCommand& command) {
    switch (word) {
        case sql::K_INHERIT:
            command.kind = Kind::kInherit;
            command.relation = relation_name(b, c.enter());
            break;
        case sql::K_FORCE:
            command.kind = Kind::kForceRowSecurity;
            break;
        case sql::K_NO:
            if (c.accept(sql::K_INHERIT)) {
                command.kind = Kind::kNoInherit;
                command.relation = relation_name(b, c.enter());
            } else {
                command.kind = Kind::kNoForceRowSecurity;
            }
            break;
        case sql::K_NOT:
            command.kind = Kind::kNotOf;
            break;
        case sql::K_OF: {
            command.kind = Kind::kOf;
            auto* type = b.make<ast::TypeName>(b.place(c.token()));
            type->name = object_name(b, c.enter());
            command.type = type;
            break;
        }
        default:  // REPLICA IDENTITY
            command.kind = Kind::kReplicaIdentity;
            c.skip();
            if (c.accept(sql::K_USING)) {
                c.accept(sql::K_INDEX);
                command.name2 = "index";
                command.name = ident(b, c);
            } else {
                command.name2 = ident(b, c);
            }
            break;
    }
}

ast::AlterTableCommand alter_action(BuildContext& b, Cursor c) {
    ast::AlterTableCommand command;
    command.location = b.place(c.token());
    if (c.is_rule(sql::RuleForeignOptions)) {
        command.kind = Kind::kForeignOptions;
        command.options = foreign_options(b, c, true);
        return command;
    }
    std::uint32_t word = c.take_symbol();
    switch (word) {
        case sql::K_ADD:
            add_action(b, c, command);
            break;
        case sql::K_DROP:
            drop_action(b, c, command);
            break;
        case sql::K_ALTER:
            alter_action_column(b, c, command);
            break;
        case sql::K_SET:
            set_action(b, c, command);
            break;
        case sql::K_RESET:
            command.kind = Kind::kResetOptions;
            command.options = storage_options(b, c.enter());
            break;
        case sql::K_OWNER:
            command.kind = Kind::kChangeOwner;
            c.accept(sql::K_TO);
            command.owner = b.keep(role_spec(b, c.enter()));
            break;
        case sql::K_ENABLE:
        case sql::K_DISABLE:
            enable_action(b, c, command, word == sql::K_ENABLE);
            break;
        case sql::K_ATTACH:
        case sql::K_DETACH:
            command.kind = word == sql::K_ATTACH ? Kind::kAttachPartition : Kind::kDetachPartition;
            partition_action(b, c, command);
            break;
        case sql::K_SPLIT:
        case sql::K_MERGE:
            command.kind = word == sql::K_MERGE  ? Kind::kMergeInto
                           : c.accept(sql::K_AT) ? Kind::kSplitAt
                                                 : Kind::kSplitInto;
            if (command.kind == Kind::kSplitAt) {
                command.query = values_clause(b, c.enter());
            } else {
                c.accept(sql::K_INTO);
                command.number = static_cast<int>(
                    std::min<std::int64_t>(integer_value(b, c.token()), INT32_MAX));
            }
            break;
        case sql::K_VALIDATE:
            command.kind = Kind::kValidateConstraint;
            c.skip();
            command.name = ident(b, c);
            break;
        case sql::K_CLUSTER:
            command.kind = Kind::kClusterOn;
            c.skip();
            command.name = ident(b, c);
            break;
        default:
            relation_action(b, c, word, command);
            break;
    }
    return command;
}

const ast::Statement* all_in_tablespace(BuildContext& b, ast::ObjectType type, int location,
                                        Cursor c) {
    auto* alter = b.make<ast::AlterTableStatement>(location);
    alter->object_type = type;
    c = c.skipped(sql::K_ALL).skipped(sql::K_IN).skipped(sql::K_TABLESPACE);
    alter->all_in_tablespace = ident(b, c);
    if (c.accept(sql::K_OWNED) && c.accept(sql::K_BY)) alter->owners = role_list(b, c.enter());
    c.accept(sql::K_SET);
    ast::AlterTableCommand command;
    set_action(b, c, command);
    alter->commands = b.one(command);
    alter->nowait = c.accept(sql::K_NOWAIT);
    return alter;
}

}  // namespace

const ast::Statement* alter_table(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    const ast::ObjectType type = object_type(c);
    if (c.is(sql::K_ALL)) return all_in_tablespace(b, type, location, c);
    bool if_exists = flag(c, sql::RuleIfExists);
    const ast::RelationRef* target_table = relation(b, c.enter());
    if (c.is_rule(sql::RuleDependsOnExtension)) {
        if (type != ast::ObjectType::kIndex && type != ast::ObjectType::kMaterializedView)
            b.syntax_error(c.token());
        ast::AlterDependsStatement* depends = depends_on_extension(b, type, c.enter());
        depends->relation = target_table->name;
        return depends;
    }
    return alter_relation(b, type, *target_table, if_exists, c);
}

// RENAME and SET SCHEMA cannot be combined with other actions and have their own statement nodes.
const ast::Statement* alter_relation(BuildContext& b, ast::ObjectType type,
                                     const ast::RelationRef& relation, bool if_exists, Cursor& c) {
    Cursor first = c.peek();
    bool rename = first.is(sql::K_RENAME);
    bool set_schema = first.accept(sql::K_SET) && first.is(sql::K_SCHEMA);
    if (rename || set_schema) {
        std::uint32_t begin = c.token();
        Cursor action = c.enter();
        if (!c.done()) b.syntax_error(c.token());
        if (rename) return rename_relation(b, type, relation, if_exists, action);
        auto* move = b.make<ast::AlterObjectSchemaStatement>(b.place(begin));
        move->object_type = type;
        move->relation = relation.name;
        move->if_exists = if_exists;
        action.skip();
        action.skip();
        move->new_schema = ident(b, action);
        return move;
    }
    auto* alter = b.make<ast::AlterTableStatement>(relation.location);
    alter->object_type = type;
    alter->relation = relation.name;
    alter->only = relation.only;
    alter->if_exists = if_exists;
    std::vector<ast::AlterTableCommand> commands;
    do {
        std::uint32_t token = c.token();
        Cursor action = c.enter();
        Cursor peeked = action;
        bool alone =
            peeked.is(sql::K_RENAME) || (peeked.accept(sql::K_SET) && peeked.is(sql::K_SCHEMA));
        if (alone) b.syntax_error(token);
        commands.push_back(alter_action(b, action));
    } while (c.accept(sql::COMMA));
    alter->commands = b.list(commands);
    return alter;
}

}  // namespace aerolith::build
