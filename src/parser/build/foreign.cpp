#include "parser/build/tree_builder.h"

namespace aerolith::build {

ast::List<ast::Option> TreeBuilder::foreign_options(Cursor& c) {
    if (!c.is_rule(sql::RuleForeignOptions)) return {};
    Cursor items = c.enter();
    items.accept(sql::K_OPTIONS);
    std::vector<ast::Option> options;
    while (items.accept(sql::LP) || items.accept(sql::COMMA)) {
        ast::Option& option = options.emplace_back();
        option.location = place(items.token());
        option.name = ident(items);
        option.type = ast::Option::Type::kString;
        option.text = string_value(items.token());
        items.skip();
    }
    return list(options);
}

const ast::Statement* TreeBuilder::create_foreign_wrapper(Cursor c) {
    auto* wrapper = make<ast::CreateForeignWrapperStatement>(place(c.token()));
    object_type(c);
    wrapper->name = ident(c);
    while (c.accept(sql::K_NO)) c.skip();
    if (!c.done() && !c.is_rule())
        refuse(not_supported("a foreign-data wrapper with a handler or a validator",
                             place(c.token())));
    wrapper->options = foreign_options(c);
    return wrapper;
}

const ast::Statement* TreeBuilder::create_foreign_server(Cursor c) {
    auto* server = make<ast::CreateForeignServerStatement>(place(c.token()));
    object_type(c);
    server->if_not_exists = flag(c, sql::RuleIfNotExists);
    server->name = ident(c);
    const auto text_behind = [&](std::uint32_t keyword) -> std::optional<std::string_view> {
        if (!c.accept(keyword) || c.accept(sql::K_NULL)) return std::nullopt;
        const std::string_view text = string_value(c.token());
        c.skip();
        return text;
    };
    server->type = text_behind(sql::K_TYPE);
    server->version = text_behind(sql::K_VERSION);
    object_type(c);
    server->wrapper = ident(c);
    server->options = foreign_options(c);
    return server;
}

const ast::Statement* TreeBuilder::create_foreign_table(Cursor c) {
    auto* table = make<ast::CreateTableStatement>(place(c.token()));
    object_type(c);
    table->if_not_exists = flag(c, sql::RuleIfNotExists);
    table->relation = relation_name(c.enter());
    untyped_column_ = 0;
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleTableElementList)) table->elements = table_elements(c.enter());
    c.accept(sql::RP);
    if (untyped_column_ != 0) syntax_error(untyped_column_);
    if (!c.accept(sql::K_SERVER)) {
        refuse(not_supported("a foreign table that inherits from another table", place(c.token())));
        return table;
    }
    table->server = ident(c);
    table->server_options = foreign_options(c);
    return table;
}

const ast::Statement* TreeBuilder::alter_foreign_object(Cursor c) {
    const int location = place(c.token());
    const ast::ObjectType kind = object_type(c);
    ast::ObjectReference object;
    object.location = place(c.token());
    object.name = plain_name(ident(c), object.location);
    if (!c.is(sql::K_RENAME) && !c.is(sql::K_OWNER))
        refuse(not_supported("this form of ALTER SERVER or ALTER FOREIGN DATA WRAPPER", place(c.token())));
    return alter_object(kind, object, c, location);
}

}  // namespace aerolith::build
