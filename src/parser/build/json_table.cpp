#include "parser/build/json_table.h"

#include "parser/ast/expressions.h"
#include "parser/build/json.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

using JsonTableNames = std::vector<std::string_view>;

std::string_view json_table_name(BuildContext& b, JsonTableNames& names, Cursor& c) {
    int location = b.place(c.token());
    std::string_view name = ident(b, c);
    if (std::ranges::find(names, name) != names.end()) {
        refuse(
            error(SqlState::kDuplicateAlias, "duplicate JSON_TABLE column or path name: {}", name)
                .at(location));
    }
    return names.emplace_back(name);
}

const ast::Expr* json_path_text(BuildContext& b, Cursor& c) {
    const ast::Expr* path = text_constant(b, string_value(b, c.token()), b.place(c.token()));
    c.skip();
    return path;
}

const ast::JsonQuery* json_column(BuildContext& b, Cursor c, JsonTableNames& names) {
    auto* query = b.make<ast::JsonQuery>(b.place(c.token()));
    query->column = json_table_name(b, names, c);
    if (c.is(sql::K_FOR)) return query;
    query->returning = {type_name(b, c.enter()), json_format(b, c)};
    const bool exists = c.accept(sql::K_EXISTS);
    if (c.accept(sql::K_PATH)) {
        query->path = json_path_text(b, c);
    } else {
        std::string path = "$.\"";
        for (char letter : query->column) {
            if (letter == '"' || letter == '\\') path += '\\';
            path += letter;
        }
        query->path = text_constant(b, path + '"', query->location);
    }
    if (exists && c.is_rule(sql::RuleJsonShape)) b.syntax_error(c.token());
    json_shapes(c, *query);
    const std::uint32_t behaviors = c.done() ? 0 : c.token();
    json_behaviors(b, c, query->on_empty, query->on_error);
    if (exists && query->on_empty.kind != ast::JsonBehavior::Kind::kNone)
        b.syntax_error(behaviors + 2);
    const bool is_json = query->returning.format.is_given ||
                         query->wrapper != ast::JsonWrapper::kUnspecified ||
                         query->quotes != ast::JsonQuotes::kUnspecified;
    if (is_json) query->function = ast::JsonQueryKind::kQuery;
    if (exists) query->function = ast::JsonQueryKind::kExists;
    return query;
}

const ast::JsonTablePath* json_columns(BuildContext& b, Cursor columns, ast::JsonTablePath path,
                                       JsonTableNames& names) {
    b.check_stack();
    std::vector<const ast::JsonQuery*> own;
    std::vector<const ast::JsonTablePath*> nested;
    bool is_numbered = false;
    columns.accept(sql::K_COLUMNS);
    columns.accept(sql::LP);
    for (; columns.is_rule(sql::RuleJsonColumn); columns.accept(sql::COMMA)) {
        Cursor c = columns.enter();
        if (!c.accept(sql::K_NESTED)) {
            own.push_back(json_column(b, c, names));
            if (!own.back()->path && std::exchange(is_numbered, true))
                refuse(Error(SqlState::kSyntaxError, "only one FOR ORDINALITY column is allowed")
                           .at(own.back()->location));
            continue;
        }
        c.accept(sql::K_PATH);
        ast::JsonTablePath below{.path = json_path_text(b, c)};
        if (c.accept(sql::K_AS)) below.name = json_table_name(b, names, c);
        nested.push_back(json_columns(b, c.enter(), below, names));
    }
    path.columns = b.list(own);
    path.nested = b.list(nested);
    return &b.one(path)[0];
}

}  // namespace

const ast::Expr* text_constant(BuildContext& b, std::string_view text, int location) {
    auto* constant = b.make<ast::Constant>(location);
    constant->type = ast::Constant::Type::kString;
    constant->text = b.arena().copy(text);
    return constant;
}

const ast::Expr* column(BuildContext& b, std::string_view table, std::string_view name,
                        int location) {
    auto* column = b.make<ast::ColumnRef>(location);
    column->parts = b.list(std::vector<std::string_view>{table, name});
    return column;
}

bool is_json_table(Cursor table) {
    if (!table.is_rule(sql::RuleSqlFunction)) return false;
    Cursor function = table.peek();
    if (!function.is_rule(sql::RuleJsonFunction)) return false;
    function = function.peek();
    return function.accept(sql::K_JSON_TABLE) && function.is(sql::LP);
}

ast::JsonTable* json_table(BuildContext& b, Cursor& from) {
    Cursor c = from.enter().enter();
    int location = b.place(c.token());
    c.accept(sql::K_JSON_TABLE);
    c.accept(sql::LP);
    auto* table = b.make<ast::JsonTable>(location);
    table->document = json_input(b, c.enter());
    c.accept(sql::COMMA);
    const int path_place = b.place(c.token());
    ast::JsonTablePath top{.path = expr_next(b, c)};
    const auto* path = top.path->try_as<ast::Constant>();
    if (path == nullptr || path->type != ast::Constant::Type::kString) {
        refuse(Error(SqlState::kFeatureNotSupported,
                     "only string constants are supported in JSON_TABLE path specification")
                   .at(path_place));
    }
    JsonTableNames names;
    if (c.accept(sql::K_AS)) top.name = json_table_name(b, names, c);
    table->passing = json_passing(b, c);
    Cursor columns = c.enter();
    ast::JsonBehavior on_empty, on_error;
    json_behaviors(b, c, on_empty, on_error);
    using Kind = ast::JsonBehavior::Kind;
    bool fits = on_error.kind == Kind::kNone || on_error.kind == Kind::kError ||
                on_error.kind == Kind::kEmptyArray;
    if (on_empty.kind != Kind::kNone) b.syntax_error(columns.token());
    if (!fits) {
        refuse(Error(SqlState::kSyntaxError, "invalid ON ERROR behavior")
                   .detail("Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR "
                           "clause.")
                   .at(on_error.location));
    }
    table->reports_errors = on_error.kind == Kind::kError;
    if (from.is(sql::WITH_LA)) b.syntax_error(from.token());
    table->rows = json_columns(b, columns, top, names);
    return table;
}

}  // namespace aerolith::build
