#include "parser/build/tree_builder.h"

namespace aerolith::build {

const ast::Expr* TreeBuilder::text_constant(std::string_view text, int location) {
    auto* constant = make<ast::Constant>(location);
    constant->type = ast::Constant::Type::kString;
    constant->text = arena_.copy(text);
    return constant;
}

const ast::Expr* TreeBuilder::column(std::string_view table, std::string_view name, int location) {
    auto* column = make<ast::ColumnRef>(location);
    column->parts = list(std::vector<std::string_view>{table, name});
    return column;
}

bool TreeBuilder::is_json_table(Cursor table) {
    if (!table.is_rule(sql::RuleSqlFunction)) return false;
    Cursor function = table.peek();
    if (!function.is_rule(sql::RuleJsonFunction)) return false;
    function = function.peek();
    return function.accept(sql::K_JSON_TABLE) && function.is(sql::LP);
}

ast::JsonTable* TreeBuilder::json_table(Cursor& from) {
    Cursor c = from.enter().enter();
    int location = place(c.token());
    c.accept(sql::K_JSON_TABLE);
    c.accept(sql::LP);
    auto* table = make<ast::JsonTable>(location);
    table->document = json_input(c.enter());
    c.accept(sql::COMMA);
    const int path_place = place(c.token());
    ast::JsonTablePath top{.path = expr_next(c)};
    const auto* path = top.path->try_as<ast::Constant>();
    if (path == nullptr || path->type != ast::Constant::Type::kString) {
        refuse(Error(SqlState::kFeatureNotSupported,
                     "only string constants are supported in JSON_TABLE path specification")
                   .at(path_place));
    }
    JsonTableNames names;
    if (c.accept(sql::K_AS)) top.name = json_table_name(names, c);
    table->passing = json_passing(c);
    Cursor columns = c.enter();
    ast::JsonBehavior on_empty, on_error;
    json_behaviors(c, on_empty, on_error);
    using Kind = ast::JsonBehavior::Kind;
    bool fits = on_error.kind == Kind::kNone || on_error.kind == Kind::kError ||
                on_error.kind == Kind::kEmptyArray;
    if (on_empty.kind != Kind::kNone) syntax_error(columns.token());
    if (!fits) {
        refuse(Error(SqlState::kSyntaxError, "invalid ON ERROR behavior")
                   .detail("Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR "
                           "clause.")
                   .at(on_error.location));
    }
    table->reports_errors = on_error.kind == Kind::kError;
    if (from.is(sql::WITH_LA)) syntax_error(from.token());
    table->rows = json_columns(columns, top, names);
    return table;
}

std::string_view TreeBuilder::json_table_name(JsonTableNames& names, Cursor& c) {
    int location = place(c.token());
    std::string_view name = ident(c);
    if (std::ranges::find(names, name) != names.end()) {
        refuse(
            error(SqlState::kDuplicateAlias, "duplicate JSON_TABLE column or path name: {}", name)
                .at(location));
    }
    return names.emplace_back(name);
}

const ast::Expr* TreeBuilder::json_path_text(Cursor& c) {
    const ast::Expr* path = text_constant(string_value(c.token()), place(c.token()));
    c.skip();
    return path;
}

const ast::JsonTablePath* TreeBuilder::json_columns(Cursor columns, ast::JsonTablePath path,
                                                    JsonTableNames& names) {
    if (guard_.exceeded()) guard_.fail();
    std::vector<const ast::JsonQuery*> own;
    std::vector<const ast::JsonTablePath*> nested;
    bool is_numbered = false;
    columns.accept(sql::K_COLUMNS);
    columns.accept(sql::LP);
    for (; columns.is_rule(sql::RuleJsonColumn); columns.accept(sql::COMMA)) {
        Cursor c = columns.enter();
        if (!c.accept(sql::K_NESTED)) {
            own.push_back(json_column(c, names));
            if (!own.back()->path && std::exchange(is_numbered, true))
                refuse(Error(SqlState::kSyntaxError, "only one FOR ORDINALITY column is allowed")
                           .at(own.back()->location));
            continue;
        }
        c.accept(sql::K_PATH);
        ast::JsonTablePath below{.path = json_path_text(c)};
        if (c.accept(sql::K_AS)) below.name = json_table_name(names, c);
        nested.push_back(json_columns(c.enter(), below, names));
    }
    path.columns = list(own);
    path.nested = list(nested);
    return &one(path)[0];
}

const ast::JsonQuery* TreeBuilder::json_column(Cursor c, JsonTableNames& names) {
    auto* query = make<ast::JsonQuery>(place(c.token()));
    query->column = json_table_name(names, c);
    if (c.is(sql::K_FOR)) return query;
    query->returning = {type_name(c.enter()), json_format(c)};
    const bool exists = c.accept(sql::K_EXISTS);
    if (c.accept(sql::K_PATH)) {
        query->path = json_path_text(c);
    } else {
        std::string path = "$.\"";
        for (char letter : query->column) {
            if (letter == '"' || letter == '\\') path += '\\';
            path += letter;
        }
        query->path = text_constant(path + '"', query->location);
    }
    if (exists && c.is_rule(sql::RuleJsonShape)) syntax_error(c.token());
    json_shapes(c, *query);
    const std::uint32_t behaviors = c.done() ? 0 : c.token();
    json_behaviors(c, query->on_empty, query->on_error);
    if (exists && query->on_empty.kind != ast::JsonBehavior::Kind::kNone)
        syntax_error(behaviors + 2);
    const bool is_json = query->returning.format.is_given ||
                         query->wrapper != ast::JsonWrapper::kUnspecified ||
                         query->quotes != ast::JsonQuotes::kUnspecified;
    if (is_json) query->function = ast::JsonQueryKind::kQuery;
    if (exists) query->function = ast::JsonQueryKind::kExists;
    return query;
}

}  // namespace aerolith::build
