#include "parser/ast/foreign.h"
#include "parser/ast/create_table.h"
#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/build/create_table.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::List<ast::WrapperFunction> wrapper_functions(BuildContext& b, Cursor& c) {
    std::vector<ast::WrapperFunction> functions;
    while (c.is(sql::K_NO) || c.is(sql::K_HANDLER) || c.is(sql::K_VALIDATOR)) {
        const bool is_none = c.accept(sql::K_NO);
        functions.emplace_back().is_handler = c.is(sql::K_HANDLER);
        c.skip();
        if (!is_none) functions.back().name = object_name(b, c.enter());
    }
    return b.list(functions);
}

template <class Statement>
const ast::Statement* user_mapping(BuildContext& b, Cursor c, bool alters) {
    auto* mapping = b.make<Statement>(b.verb_place(c));
    c = c.skipped(sql::K_USER).skipped(sql::K_MAPPING);
    mapping->is_conditional = flag(c, sql::RuleIfNotExists) || flag(c, sql::RuleIfExists);
    Cursor user = c.enter().skipped(sql::K_FOR);
    if (user.accept(sql::K_USER))
        mapping->role.type = ast::RoleSpec::Type::kCurrentUser;
    else
        mapping->role = role_spec(b, user.enter());
    user.accept(sql::K_SERVER);
    mapping->server = ident(b, user);
    mapping->options = foreign_options(b, c, alters);
    return mapping;
}

}  // namespace

ast::List<ast::Option> foreign_options(BuildContext& b, Cursor& c, bool alters) {
    if (!c.is_rule(sql::RuleForeignOptions)) return {};
    Cursor items = c.enter().skipped(sql::K_OPTIONS);
    std::vector<ast::Option> options;
    while (items.accept(sql::LP) || items.accept(sql::COMMA)) {
        Cursor item = items.enter();
        ast::Option& option = options.emplace_back();
        option.location = b.place(item.token());
        if (!item.is_rule() && !alters) b.syntax_error(item.token() + 1);
        if (!item.is_rule()) option.name_space = ident(b, item);
        option.name = ident(b, item);
        if (item.done()) continue;
        option.type = ast::Option::Type::kString;
        option.text = string_value(b, item.token());
    }
    return b.list(options);
}

const ast::Statement* create_user_mapping(BuildContext& b, Cursor c) {
    return user_mapping<ast::CreateUserMappingStatement>(b, c, false);
}
const ast::Statement* alter_user_mapping(BuildContext& b, Cursor c) {
    return user_mapping<ast::AlterUserMappingStatement>(b, c, true);
}
const ast::Statement* drop_user_mapping(BuildContext& b, Cursor c) {
    return user_mapping<ast::DropUserMappingStatement>(b, c, false);
}

const ast::Statement* create_foreign_wrapper(BuildContext& b, Cursor c) {
    auto* wrapper = b.make<ast::CreateForeignWrapperStatement>(b.place(c.token()));
    object_type(c);
    wrapper->name = ident(b, c);
    wrapper->functions = wrapper_functions(b, c);
    wrapper->options = foreign_options(b, c);
    return wrapper;
}

const ast::Statement* create_foreign_server(BuildContext& b, Cursor c) {
    auto* server = b.make<ast::CreateForeignServerStatement>(b.place(c.token()));
    object_type(c);
    server->if_not_exists = flag(c, sql::RuleIfNotExists);
    server->name = ident(b, c);
    const auto text_behind = [&](std::uint32_t keyword) -> std::optional<std::string_view> {
        if (!c.accept(keyword) || c.accept(sql::K_NULL)) return std::nullopt;
        return string_next(b, c);
    };
    server->type = text_behind(sql::K_TYPE);
    server->version = text_behind(sql::K_VERSION);
    object_type(c);
    server->wrapper = ident(b, c);
    server->options = foreign_options(b, c);
    return server;
}

const ast::Statement* create_foreign_table(BuildContext& b, Cursor c) {
    auto* table = b.make<ast::CreateTableStatement>(b.place(c.token()));
    object_type(c);
    table->if_not_exists = flag(c, sql::RuleIfNotExists);
    table->relation = relation_name(b, c.enter());
    if (c.accept(sql::K_PARTITION) && c.accept(sql::K_OF))
        table->partition_of = relation_name(b, c.enter());
    b.untyped_column = 0;
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleTableElementList)) table->elements = table_elements(b, c.enter());
    c.accept(sql::RP);
    if (c.is_rule(sql::RulePartitionBound)) table->bound = partition_bound(b, c.enter());
    if (b.untyped_column != 0 && !table->bound) b.syntax_error(b.untyped_column);
    if (c.is_rule(sql::RuleInherits))
        table->inherits =
            relation_names(b, c.enter().skipped(sql::K_INHERITS).skipped(sql::LP).peek());
    c.accept(sql::K_SERVER);
    table->server = ident(b, c);
    table->server_options = foreign_options(b, c);
    return table;
}

const ast::Statement* alter_foreign_object(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType kind = object_type(c);
    const ast::ObjectReference object = plain_reference(b, c);
    if (c.done()) b.syntax_error(c.token());
    if (c.is(sql::K_RENAME) || c.is(sql::K_OWNER))
        return alter_object(b, kind, object, c, location);
    const ast::Statement* alter = nullptr;
    if (kind == ast::ObjectType::kForeignServer) {
        auto* server = b.make<ast::AlterServerStatement>(location);
        server->server = object;
        server->sets_version = c.accept(sql::K_VERSION);
        if (c.is(sql::STRING)) server->version = string_value(b, c.token());
        if (server->sets_version) c.skip();
        server->options = foreign_options(b, c, true);
        alter = server;
    } else {
        auto* wrapper = b.make<ast::AlterForeignDataWrapperStatement>(location);
        wrapper->wrapper = object;
        wrapper->functions = wrapper_functions(b, c);
        wrapper->options = foreign_options(b, c, true);
        alter = wrapper;
    }
    if (!c.done()) b.syntax_error(c.token());
    return alter;
}

const ast::Statement* import_foreign_schema(BuildContext& b, Cursor c) {
    auto* statement = b.make<ast::ImportForeignSchemaStatement>(b.place(c.token()));
    c = c.skipped(sql::K_IMPORT).skipped(sql::K_FOREIGN).skipped(sql::K_SCHEMA);
    statement->remote_schema = ident(b, c);
    statement->excludes_tables = c.is(sql::K_EXCEPT);
    std::vector<std::string_view> tables;
    for (; !c.accept(sql::K_FROM); c.skip()) {
        if (!c.is_rule()) continue;
        for (Cursor names = c.peek(); !names.done(); names.accept(sql::COMMA))
            tables.push_back(object_name(b, names.enter()).base());
    }
    statement->tables = b.list(tables);
    c.accept(sql::K_SERVER);
    statement->server = ident(b, c);
    c.accept(sql::K_INTO);
    statement->local_schema = ident(b, c);
    statement->options = foreign_options(b, c, false);
    return statement;
}

}  // namespace aerolith::build
