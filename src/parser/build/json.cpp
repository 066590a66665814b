#include "parser/build/json.h"

// SQL/JSON functions. Constructors and predicates become calls to functions in schema aerolith. The query functions
// (JSON_EXISTS, JSON_VALUE, JSON_QUERY) have their own node, ast::JsonQuery.

#include "parser/ast/select.h"
#include "parser/ast/sort.h"
#include "parser/ast/table_ref.h"
#include "parser/build/calls.h"
#include "parser/build/json_table.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/select.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

using JsonForm = ast::JsonCall::Form;

struct JsonConstructorOptions {
    // True: ABSENT ON NULL; false: NULL ON NULL; nullopt: not specified
    std::optional<bool> absent;
    bool unique = false;
};

ast::FunctionCall* json_call(BuildContext& b, std::string_view name,
                             const std::vector<const ast::Expr*>& arguments, int location) {
    auto* call = b.make<ast::FunctionCall>(location);
    call->name = {b.list(std::vector<std::string_view>{"aerolith", b.arena().copy(name)}),
                  location};
    call->sql_syntax = true;
    std::vector<ast::FunctionArgument> all;
    all.reserve(arguments.size());
    for (const ast::Expr* argument : arguments) all.push_back({argument, {}, argument->location});
    call->arguments = b.list(all);
    return call;
}

const ast::Expr* boolean(BuildContext& b, bool truth) {
    auto* constant = b.make<ast::Constant>();
    constant->type = ast::Constant::Type::kBoolean;
    constant->integer = truth;
    return constant;
}

const ast::Expr* json_formatted(BuildContext& b, const ast::Expr* value, Cursor& c) {
    if (!c.is_rule(sql::RuleJsonFormat)) return value;
    auto* formatted = b.make<ast::JsonCall>(value->location);
    formatted->form = JsonForm::kFormat;
    formatted->call = json_call(b, "json_text", {value}, value->location);
    formatted->format = json_format(b, c);
    return formatted;
}

JsonConstructorOptions json_constructor_options(Cursor& c) {
    JsonConstructorOptions making;
    for (; c.is_rule(sql::RuleJsonMaking); c.skip()) {
        Cursor clause = c.peek();
        if (clause.is(sql::K_NULL) || clause.is(sql::K_ABSENT))
            making.absent = clause.is(sql::K_ABSENT);
        else
            making.unique = clause.is(sql::K_WITH);
    }
    return making;
}

ast::JsonReturning json_returning(BuildContext& b, Cursor& c) {
    if (!c.is_rule(sql::RuleJsonReturning)) return {};
    Cursor returning = c.enter();
    returning.accept(sql::K_RETURNING);
    return {type_name(b, returning.enter()), json_format(b, returning)};
}

/// Wraps `call` in an ast::JsonCall and consumes the optional RETURNING clause.
ast::JsonCall* wrap_json_call(BuildContext& b, Cursor& c, const ast::Expr* call,
                              JsonForm form = JsonForm::kContainer) {
    auto* made = b.make<ast::JsonCall>(call->location);
    made->form = form;
    made->call = call;
    made->returning = json_returning(b, c);
    return made;
}

const ast::Expr* json_object(BuildContext& b, Cursor& c, int location) {
    bool plain = false;
    std::vector<const ast::Expr*> members;
    for (; c.is_rule(sql::RuleJsonMember); c.accept(sql::COMMA)) {
        Cursor member = c.enter();
        members.push_back(expr_next(b, member));
        if (member.done()) {
            plain = true;
            continue;
        }
        member.skip();
        members.push_back(json_input(b, member.enter()));
    }
    JsonConstructorOptions making = json_constructor_options(c);
    if (plain) {  // json_object(text[], text[]) is an ordinary function.
        auto* call = json_call(b, "json_object", members, location);
        call->name = plain_name(b, "json_object", location);
        return call;
    }
    members.insert(members.begin(),
                   {boolean(b, making.absent.value_or(false)), boolean(b, making.unique)});
    return wrap_json_call(b, c, json_call(b, "json_object", members, location));
}

/// Rewrites JSON_ARRAY(query) as coalesce((SELECT JSON_ARRAYAGG(item) FROM (query) rows(item)), '[]').
const ast::Expr* json_array_of(BuildContext& b, Cursor& c, int location) {
    auto* rows = b.make<ast::SubqueryRef>(location);
    rows->query = nested_query(b, c.enter());
    rows->is_one_column = true;
    rows->alias.name = "json_rows";
    rows->alias.columns = b.one(ast::Identifier{"item", location});
    const ast::Expr* item = json_formatted(b, column(b, "json_rows", "item", location), c);
    auto* select = b.make<ast::SelectStatement>(location);
    select->from = b.one<const ast::TableRef*>(rows);
    select->targets = b.one(ast::Target{
        wrap_json_call(b, c, json_call(b, "json_arrayagg", {boolean(b, true), item}, location)),
        {},
        location});
    auto* coalesce = b.make<ast::CoalesceExpr>(location);
    coalesce->arguments = b.list(
        std::vector<const ast::Expr*>{make_sublink(b, ast::SubLinkKind::kScalar, select, location),
                                      text_constant(b, "[]", location)});
    return wrap_json_call(b, c, coalesce, JsonForm::kArrayOfQuery);
}

const ast::Expr* json_array(BuildContext& b, Cursor& c, int location) {
    if (c.is_rule(sql::RuleNestedQuery)) return json_array_of(b, c, location);
    std::vector<const ast::Expr*> items;
    for (; c.is_rule(sql::RuleJsonInput); c.accept(sql::COMMA))
        items.push_back(json_input(b, c.enter()));
    // The default for arrays is ABSENT ON NULL.
    items.insert(items.begin(), boolean(b, json_constructor_options(c).absent.value_or(true)));
    return wrap_json_call(b, c, json_call(b, "json_array", items, location));
}

const ast::Expr* json_aggregate(BuildContext& b, Cursor& c, bool object, int location) {
    std::vector<const ast::Expr*> arguments;
    if (object) {
        Cursor member = c.enter();
        arguments.push_back(expr_next(b, member));
        if (member.done()) b.syntax_error(c.token());
        member.skip();
        arguments.push_back(json_input(b, member.enter()));
    } else {
        arguments.push_back(json_input(b, c.enter()));
    }
    ast::List<ast::SortItem> order;
    if (c.is_rule(sql::RuleSortClause)) order = sort_clause(b, c.enter());
    JsonConstructorOptions making = json_constructor_options(c);
    if (object) arguments.insert(arguments.begin(), boolean(b, making.unique));
    arguments.insert(arguments.begin(), boolean(b, making.absent.value_or(!object)));
    ast::FunctionCall* call =
        json_call(b, object ? "json_objectagg" : "json_arrayagg", arguments, location);
    call->order_by = order;
    const ast::Expr* result = wrap_json_call(b, c, call);
    c.accept(sql::RP);
    Cursor over = c.enter();
    filter_and_window(b, over, *call);
    return result;
}

ast::JsonBehavior json_behavior(BuildContext& b, Cursor c, bool& on_empty) {
    using Kind = ast::JsonBehavior::Kind;
    constexpr std::pair<std::uint32_t, Kind> kKinds[] = {
        {sql::K_ERROR, Kind::kError},     {sql::K_NULL, Kind::kNull},
        {sql::K_TRUE, Kind::kTrue},       {sql::K_FALSE, Kind::kFalse},
        {sql::K_UNKNOWN, Kind::kUnknown}, {sql::K_EMPTY, Kind::kEmptyArray},
        {sql::K_DEFAULT, Kind::kDefault}};
    ast::JsonBehavior behavior{.location = b.place(c.token())};
    behavior.kind = keyword_value(kKinds, c.take_symbol()).value_or(Kind::kNone);
    if (behavior.kind == Kind::kDefault) behavior.value = expr_next(b, c);
    if (c.accept(sql::K_OBJECT)) behavior.kind = Kind::kEmptyObject;
    c.accept(sql::K_ARRAY);
    c.accept(sql::K_ON);
    on_empty = c.is(sql::K_EMPTY);
    return behavior;
}

const ast::Expr* json_query(BuildContext& b, Cursor& c, std::uint32_t word, int location) {
    auto* query = b.make<ast::JsonQuery>(location);
    query->function = word == sql::K_JSON_EXISTS  ? ast::JsonQueryKind::kExists
                      : word == sql::K_JSON_VALUE ? ast::JsonQueryKind::kValue
                                                  : ast::JsonQueryKind::kQuery;
    query->document = json_input(b, c.enter());
    c.accept(sql::COMMA);
    query->path = expr_next(b, c);
    query->passing = json_passing(b, c);
    query->returning = json_returning(b, c);
    if (word == sql::K_JSON_VALUE && c.is_rule(sql::RuleJsonShape)) b.syntax_error(c.token());
    json_shapes(c, *query);
    json_behaviors(b, c, query->on_empty, query->on_error);
    if (word == sql::K_JSON_EXISTS && query->on_empty.kind != ast::JsonBehavior::Kind::kNone)
        b.syntax_error(c.token() - 1);
    return query;
}

}  // namespace

const ast::Expr* json_function(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    std::uint32_t word = c.take_symbol();
    c.accept(sql::LP);
    switch (word) {
        case sql::K_JSON_EXISTS:
        case sql::K_JSON_VALUE:
        case sql::K_JSON_QUERY:
            return json_query(b, c, word, location);
        case sql::K_JSON_OBJECT:
            return json_object(b, c, location);
        case sql::K_JSON_ARRAY:
            return json_array(b, c, location);
        case sql::K_JSON_OBJECTAGG:
        case sql::K_JSON_ARRAYAGG:
            return json_aggregate(b, c, word == sql::K_JSON_OBJECTAGG, location);
        case sql::K_JSON_SCALAR:
            return wrap_json_call(b, c, json_call(b, "json_scalar", {expr_next(b, c)}, location),
                                  JsonForm::kScalar);
        case sql::K_JSON_SERIALIZE:
            return wrap_json_call(
                b, c, json_call(b, "json_serialize", {json_input(b, c.enter())}, location),
                JsonForm::kSerialize);
        case sql::JSON_LA: {
            const ast::Expr* value = json_input(b, c.enter());
            return wrap_json_call(
                b, c,
                json_call(b, "json", {value, boolean(b, json_constructor_options(c).unique)},
                          location),
                JsonForm::kParse);
        }
        default:
            b.syntax_error(c.token() - 1);  // JSON_TABLE is only allowed in FROM.
    }
}

/// Builds an input value. With FORMAT JSON, the value's text is interpreted as JSON.
const ast::Expr* json_input(BuildContext& b, Cursor c) {
    return json_formatted(b, expr_next(b, c), c);
}

ast::JsonFormat json_format(BuildContext& b, Cursor& c) {
    if (!c.is_rule(sql::RuleJsonFormat)) return {};
    ast::JsonFormat format{.is_given = true, .location = b.place(c.token())};
    Cursor words = c.enter();
    words.accept(sql::FORMAT_LA);
    words.accept(sql::K_JSON);
    if (!words.accept(sql::K_ENCODING)) return format;
    const int name_place = b.place(words.token());
    const std::string_view name = format.encoding = ident(b, words);
    if (name == "utf8") return format;
    if (name != "utf16" && name != "utf32")
        refuse(error(SqlState::kInvalidParameterValue, "unrecognized JSON encoding: {}", name)
                   .at(name_place));
    refuse(Error(SqlState::kFeatureNotSupported, "unsupported JSON encoding")
               .hint("Only UTF8 JSON encoding is supported.")
               .at(format.location));
}

/// Builds an IS JSON predicate. `c` is positioned after JSON.
const ast::Expr* json_test(BuildContext& b, Cursor& c, const ast::Expr* value, int location) {
    constexpr std::pair<std::uint32_t, std::string_view> kKinds[] = {
        {sql::JSON_TEST_VALUE, "value"},
        {sql::JSON_TEST_SCALAR, "scalar"},
        {sql::JSON_TEST_OBJECT, "object"},
        {sql::JSON_TEST_ARRAY, "array"}};
    std::string_view kind = "value";
    for (auto [word, name] : kKinds)
        if (c.accept(word)) kind = name;
    bool unique = c.accept(sql::JSON_TEST_WITH);
    c.accept(sql::JSON_TEST_WITHOUT);
    c.accept(sql::K_UNIQUE);
    c.accept(sql::JSON_TEST_KEYS);
    return wrap_json_call(
        b, c,
        json_call(b, "is_json", {value, text_constant(b, kind, location), boolean(b, unique)},
                  location),
        JsonForm::kTest);
}

void json_behaviors(BuildContext& b, Cursor& c, ast::JsonBehavior& empty,
                    ast::JsonBehavior& error) {
    while (c.is_rule(sql::RuleJsonBehavior)) {
        std::uint32_t token = c.token();
        bool on_empty = false;
        ast::JsonBehavior behavior = json_behavior(b, c.enter(), on_empty);
        // ON EMPTY must precede ON ERROR, and each may appear only once.
        bool is_late = error.kind != ast::JsonBehavior::Kind::kNone ||
                       (on_empty && empty.kind != ast::JsonBehavior::Kind::kNone);
        if (is_late) b.syntax_error(token);
        (on_empty ? empty : error) = behavior;
    }
}

void json_shapes(Cursor& c, ast::JsonQuery& query) {
    for (; c.is_rule(sql::RuleJsonShape); c.skip()) {
        Cursor shape = c.peek();
        if (shape.is(sql::K_KEEP) || shape.is(sql::K_OMIT)) {
            query.quotes = shape.is(sql::K_KEEP) ? ast::JsonQuotes::kKeep : ast::JsonQuotes::kOmit;
        } else if (shape.accept(sql::K_WITHOUT)) {
            query.wrapper = ast::JsonWrapper::kWithout;
        } else {
            shape.accept(sql::K_WITH);
            query.wrapper = shape.is(sql::K_CONDITIONAL) ? ast::JsonWrapper::kConditional
                                                         : ast::JsonWrapper::kUnconditional;
        }
    }
}

ast::List<ast::FunctionArgument> json_passing(BuildContext& b, Cursor& c) {
    std::vector<ast::FunctionArgument> passing;
    if (!c.is_rule(sql::RuleJsonPassing)) return {};
    Cursor values = c.enter();
    for (values.accept(sql::K_PASSING); !values.done(); values.accept(sql::COMMA)) {
        int location = b.place(values.token());
        const ast::Expr* value = json_input(b, values.enter());
        values.accept(sql::K_AS);
        passing.push_back({value, ident(b, values), location});
    }
    return b.list(passing);
}

}  // namespace aerolith::build
