#include "parser/build/tree_builder.h"

// SQL/JSON functions. Constructors and predicates become calls to functions in schema aerolith. The query functions
// (JSON_EXISTS, JSON_VALUE, JSON_QUERY) have their own node, ast::JsonQuery.
namespace aerolith::build {

const ast::Expr* TreeBuilder::json_function(Cursor c) {
    int location = place(c.token());
    std::uint32_t word = c.symbol();
    c.skip();
    c.accept(sql::LP);
    switch (word) {
        case sql::K_JSON_EXISTS:
        case sql::K_JSON_VALUE:
        case sql::K_JSON_QUERY:
            return json_query(c, word, location);
        case sql::K_JSON_OBJECT:
            return json_object(c, location);
        case sql::K_JSON_ARRAY:
            return json_array(c, location);
        case sql::K_JSON_OBJECTAGG:
        case sql::K_JSON_ARRAYAGG:
            return json_aggregate(c, word == sql::K_JSON_OBJECTAGG, location);
        case sql::K_JSON_SCALAR:
            return wrap_json_call(c, json_call("json_scalar", {expr_next(c)}, location),
                                  JsonForm::kScalar);
        case sql::K_JSON_SERIALIZE:
            return wrap_json_call(c, json_call("json_serialize", {json_input(c.enter())}, location),
                                  JsonForm::kSerialize);
        case sql::JSON_LA: {
            const ast::Expr* value = json_input(c.enter());
            return wrap_json_call(
                c,
                json_call("json", {value, boolean(json_constructor_options(c).unique)}, location),
                JsonForm::kParse);
        }
        default:
            syntax_error(c.token() - 1);  // JSON_TABLE is only allowed in FROM.
    }
}

ast::FunctionCall* TreeBuilder::json_call(std::string_view name,
                                          const std::vector<const ast::Expr*>& arguments,
                                          int location) {
    auto* call = make<ast::FunctionCall>(location);
    call->name = {list(std::vector<std::string_view>{"aerolith", arena_.copy(name)}), location};
    call->sql_syntax = true;
    std::vector<ast::FunctionArgument> all;
    all.reserve(arguments.size());
    for (const ast::Expr* argument : arguments) all.push_back({argument, {}, argument->location});
    call->arguments = list(all);
    return call;
}

const ast::Expr* TreeBuilder::boolean(bool truth) {
    auto* constant = make<ast::Constant>();
    constant->type = ast::Constant::Type::kBoolean;
    constant->integer = truth;
    return constant;
}

/// Builds an input value. With FORMAT JSON, the value's text is interpreted as JSON.
const ast::Expr* TreeBuilder::json_input(Cursor c) {
    return json_formatted(expr_next(c), c);
}

const ast::Expr* TreeBuilder::json_formatted(const ast::Expr* value, Cursor& c) {
    if (!c.is_rule(sql::RuleJsonFormat)) return value;
    auto* formatted = make<ast::JsonCall>(value->location);
    formatted->form = JsonForm::kFormat;
    formatted->call = json_call("json_text", {value}, value->location);
    formatted->format = json_format(c);
    return formatted;
}

ast::JsonFormat TreeBuilder::json_format(Cursor& c) {
    if (!c.is_rule(sql::RuleJsonFormat)) return {};
    ast::JsonFormat format{.is_given = true, .location = place(c.token())};
    Cursor words = c.enter();
    words.accept(sql::FORMAT_LA);
    words.accept(sql::K_JSON);
    if (!words.accept(sql::K_ENCODING)) return format;
    const int name_place = place(words.token());
    const std::string_view name = format.encoding = ident(words);
    if (name == "utf8") return format;
    if (name != "utf16" && name != "utf32")
        refuse(error(SqlState::kInvalidParameterValue, "unrecognized JSON encoding: {}", name)
                   .at(name_place));
    refuse(Error(SqlState::kFeatureNotSupported, "unsupported JSON encoding")
               .hint("Only UTF8 JSON encoding is supported.")
               .at(format.location));
}

TreeBuilder::JsonConstructorOptions TreeBuilder::json_constructor_options(Cursor& c) {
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

ast::JsonReturning TreeBuilder::json_returning(Cursor& c) {
    if (!c.is_rule(sql::RuleJsonReturning)) return {};
    Cursor returning = c.enter();
    returning.accept(sql::K_RETURNING);
    return {type_name(returning.enter()), json_format(returning)};
}

/// Wraps `call` in an ast::JsonCall and consumes the optional RETURNING clause.
ast::JsonCall* TreeBuilder::wrap_json_call(Cursor& c, const ast::Expr* call, JsonForm form) {
    auto* made = make<ast::JsonCall>(call->location);
    made->form = form;
    made->call = call;
    made->returning = json_returning(c);
    return made;
}

const ast::Expr* TreeBuilder::json_object(Cursor& c, int location) {
    bool plain = false;
    std::vector<const ast::Expr*> members;
    for (; c.is_rule(sql::RuleJsonMember); c.accept(sql::COMMA)) {
        Cursor member = c.enter();
        members.push_back(expr_next(member));
        if (member.done()) {
            plain = true;
            continue;
        }
        member.skip();
        members.push_back(json_input(member.enter()));
    }
    JsonConstructorOptions making = json_constructor_options(c);
    if (plain) {  // json_object(text[], text[]) is an ordinary function.
        auto* call = json_call("json_object", members, location);
        call->name = plain_name("json_object", location);
        return call;
    }
    members.insert(members.begin(),
                   {boolean(making.absent.value_or(false)), boolean(making.unique)});
    return wrap_json_call(c, json_call("json_object", members, location));
}

const ast::Expr* TreeBuilder::json_array(Cursor& c, int location) {
    if (c.is_rule(sql::RuleNestedQuery)) return json_array_of(c, location);
    std::vector<const ast::Expr*> items;
    for (; c.is_rule(sql::RuleJsonInput); c.accept(sql::COMMA))
        items.push_back(json_input(c.enter()));
    // The default for arrays is ABSENT ON NULL.
    items.insert(items.begin(), boolean(json_constructor_options(c).absent.value_or(true)));
    return wrap_json_call(c, json_call("json_array", items, location));
}

/// Rewrites JSON_ARRAY(query) as coalesce((SELECT JSON_ARRAYAGG(item) FROM (query) rows(item)), '[]').
const ast::Expr* TreeBuilder::json_array_of(Cursor& c, int location) {
    auto* rows = make<ast::SubqueryRef>(location);
    rows->query = nested_query(c.enter());
    rows->is_one_column = true;
    rows->alias.name = "json_rows";
    rows->alias.columns = one(ast::Identifier{"item", location});
    const ast::Expr* item = json_formatted(column("json_rows", "item", location), c);
    auto* select = make<ast::SelectStatement>(location);
    select->from = one<const ast::TableRef*>(rows);
    select->targets = one(
        ast::Target{wrap_json_call(c, json_call("json_arrayagg", {boolean(true), item}, location)),
                    {},
                    location});
    auto* coalesce = make<ast::CoalesceExpr>(location);
    coalesce->arguments = list(std::vector<const ast::Expr*>{
        make_sublink(ast::SubLinkKind::kScalar, select, location), text_constant("[]", location)});
    return wrap_json_call(c, coalesce, JsonForm::kArrayOfQuery);
}

const ast::Expr* TreeBuilder::json_aggregate(Cursor& c, bool object, int location) {
    std::vector<const ast::Expr*> arguments;
    if (object) {
        Cursor member = c.enter();
        arguments.push_back(expr_next(member));
        if (member.done()) syntax_error(c.token());
        member.skip();
        arguments.push_back(json_input(member.enter()));
    } else {
        arguments.push_back(json_input(c.enter()));
    }
    ast::List<ast::SortItem> order;
    if (c.is_rule(sql::RuleSortClause)) order = sort_clause(c.enter());
    JsonConstructorOptions making = json_constructor_options(c);
    if (object) arguments.insert(arguments.begin(), boolean(making.unique));
    arguments.insert(arguments.begin(), boolean(making.absent.value_or(!object)));
    ast::FunctionCall* call =
        json_call(object ? "json_objectagg" : "json_arrayagg", arguments, location);
    call->order_by = order;
    const ast::Expr* result = wrap_json_call(c, call);
    c.accept(sql::RP);
    Cursor over = c.enter();
    filter_and_window(over, *call);
    return result;
}

/// Builds an IS JSON predicate. `c` is positioned after JSON.
const ast::Expr* TreeBuilder::json_test(Cursor& c, const ast::Expr* value, int location) {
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
        c, json_call("is_json", {value, text_constant(kind, location), boolean(unique)}, location),
        JsonForm::kTest);
}

ast::JsonBehavior TreeBuilder::json_behavior(Cursor c, bool& on_empty) {
    using Kind = ast::JsonBehavior::Kind;
    constexpr std::pair<std::uint32_t, Kind> kKinds[] = {
        {sql::K_ERROR, Kind::kError},     {sql::K_NULL, Kind::kNull},
        {sql::K_TRUE, Kind::kTrue},       {sql::K_FALSE, Kind::kFalse},
        {sql::K_UNKNOWN, Kind::kUnknown}, {sql::K_EMPTY, Kind::kEmptyArray},
        {sql::K_DEFAULT, Kind::kDefault}};
    ast::JsonBehavior behavior{.location = place(c.token())};
    for (auto [word, kind] : kKinds)
        if (c.is(word)) behavior.kind = kind;
    c.skip();
    if (behavior.kind == Kind::kDefault) behavior.value = expr_next(c);
    if (c.accept(sql::K_OBJECT)) behavior.kind = Kind::kEmptyObject;
    c.accept(sql::K_ARRAY);
    c.accept(sql::K_ON);
    on_empty = c.is(sql::K_EMPTY);
    return behavior;
}

void TreeBuilder::json_behaviors(Cursor& c, ast::JsonBehavior& empty, ast::JsonBehavior& error) {
    while (c.is_rule(sql::RuleJsonBehavior)) {
        std::uint32_t token = c.token();
        bool on_empty = false;
        ast::JsonBehavior behavior = json_behavior(c.enter(), on_empty);
        // ON EMPTY must precede ON ERROR, and each may appear only once.
        bool is_late = error.kind != ast::JsonBehavior::Kind::kNone ||
                       (on_empty && empty.kind != ast::JsonBehavior::Kind::kNone);
        if (is_late) syntax_error(token);
        (on_empty ? empty : error) = behavior;
    }
}

void TreeBuilder::json_shapes(Cursor& c, ast::JsonQuery& query) {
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

ast::List<ast::FunctionArgument> TreeBuilder::json_passing(Cursor& c) {
    std::vector<ast::FunctionArgument> passing;
    if (!c.is_rule(sql::RuleJsonPassing)) return {};
    Cursor values = c.enter();
    for (values.accept(sql::K_PASSING); !values.done(); values.accept(sql::COMMA)) {
        int location = place(values.token());
        const ast::Expr* value = json_input(values.enter());
        values.accept(sql::K_AS);
        passing.push_back({value, ident(values), location});
    }
    return list(passing);
}

const ast::Expr* TreeBuilder::json_query(Cursor& c, std::uint32_t word, int location) {
    auto* query = make<ast::JsonQuery>(location);
    query->function = word == sql::K_JSON_EXISTS  ? ast::JsonQueryKind::kExists
                      : word == sql::K_JSON_VALUE ? ast::JsonQueryKind::kValue
                                                  : ast::JsonQueryKind::kQuery;
    query->document = json_input(c.enter());
    c.accept(sql::COMMA);
    query->path = expr_next(c);
    query->passing = json_passing(c);
    query->returning = json_returning(c);
    if (word == sql::K_JSON_VALUE && c.is_rule(sql::RuleJsonShape)) syntax_error(c.token());
    json_shapes(c, *query);
    json_behaviors(c, query->on_empty, query->on_error);
    if (word == sql::K_JSON_EXISTS && query->on_empty.kind != ast::JsonBehavior::Kind::kNone)
        syntax_error(c.token() - 1);
    return query;
}

}  // namespace aerolith::build
