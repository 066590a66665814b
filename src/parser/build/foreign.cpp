#include "parser/ast/foreign.h"
#include "parser/ast/create_table.h"
#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/build/create_table.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::List<ast::Option> foreign_options(BuildContext& b, Cursor& c) {
    if (!c.is_rule(sql::RuleForeignOptions)) return {};
    Cursor items = c.enter();
    items.accept(sql::K_OPTIONS);
    std::vector<ast::Option> options;
    while (items.accept(sql::LP) || items.accept(sql::COMMA)) {
        ast::Option& option = options.emplace_back();
        option.location = b.place(items.token());
        option.name = ident(b, items);
        option.type = ast::Option::Type::kString;
        option.text = string_value(b, items.token());
        items.skip();
    }
    return b.list(options);
}

}  // namespace

const ast::Statement* create_foreign_wrapper(BuildContext& b, Cursor c) {
    auto* wrapper = b.make<ast::CreateForeignWrapperStatement>(b.place(c.token()));
    object_type(c);
    wrapper->name = ident(b, c);
    while (c.accept(sql::K_NO)) c.skip();
    if (!c.done() && !c.is_rule())
        refuse(not_supported("a foreign-data wrapper with a handler or a validator",
                             b.place(c.token())));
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
        const std::string_view text = string_value(b, c.token());
        c.skip();
        return text;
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
    b.untyped_column = 0;
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleTableElementList)) table->elements = table_elements(b, c.enter());
    c.accept(sql::RP);
    if (b.untyped_column != 0) b.syntax_error(b.untyped_column);
    if (!c.accept(sql::K_SERVER)) {
        refuse(
            not_supported("a foreign table that inherits from another table", b.place(c.token())));
        return table;
    }
    table->server = ident(b, c);
    table->server_options = foreign_options(b, c);
    return table;
}

const ast::Statement* alter_foreign_object(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType kind = object_type(c);
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.name = plain_name(b, ident(b, c), object.location);
    if (!c.is(sql::K_RENAME) && !c.is(sql::K_OWNER))
        refuse(not_supported("this form of ALTER SERVER or ALTER FOREIGN DATA WRAPPER",
                             b.place(c.token())));
    return alter_object(b, kind, object, c, location);
}

}  // namespace aerolith::build
