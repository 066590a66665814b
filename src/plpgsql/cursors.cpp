#include "plpgsql/compiler.h"
#include "types/type_info.h"

/// OPEN, FETCH, MOVE and CLOSE.
namespace aerolith::plpgsql {
namespace {

Result<std::string> cursor_name(const Activation& function, const Place& place) {
    const Variable& variable = function.program.variables[place.variable];
    const Value& value = function.values[variable.slot];
    if (value.is_null())
        return error(SqlState::kNullValueNotAllowed, "cursor variable \"{}\" is null",
                     variable.name);
    return std::string(value.as<std::string_view>());
}

Place cursor_place(const Target& cursor, Compiler& compiler) {
    constexpr Oid kRefCursor = 1790;
    Place place = compiler.place(cursor, false);
    const Variable& variable = compiler.program().variables[place.variable];
    if (variable.type.oid != kRefCursor)
        compiler.fail(error(SqlState::kDatatypeMismatch,
                            "variable \"{}\" must be of type cursor or refcursor", variable.name),
                      cursor.position);
    return place;
}

class OpenStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "OPEN"; }
    Result<Flow> run(Activation& function) override {
        const Variable& variable = function.program.variables[place.variable];
        std::string portal;
        if (open_cursor) {
            std::vector<RowTypeField> fields;
            portal = TRY(open_cursor(function, fields));
        } else {
            const Value& known = function.values[variable.slot];
            std::string wanted(known.is_null() ? std::string_view() : known.as<std::string_view>());
            TRY(query.use(function, [&](EmbeddedSql& sql, Activation& values) -> Status {
                portal = TRY(sql.open(values, wanted, scroll));
                return {};
            }));
        }
        if (function.values[variable.slot].is_null())
            TRY(place.assign(function, Value::of<std::string_view>(variable.type, portal)));
        return Flow::kNext;
    }
    Place place;
    QueryText query;
    std::optional<bool> scroll;
    CursorOpener open_cursor;
};

class FetchStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return moves ? "MOVE" : "FETCH"; }
    Result<Flow> run(Activation& function) override {
        const std::string portal = TRY(cursor_name(function, place));
        std::string movement = direction;
        if (count) {
            const Value rows = TRY(count->evaluate(function));
            if (rows.is_null())
                return Error(SqlState::kNullValueNotAllowed,
                             "relative or absolute cursor position is null");
            movement += fmt::format(" {}", rows.as<std::int32_t>());
        }
        function.program.has_effects = true;  // the query of any cursor may lock or wait
        FunctionSql::Fetched fetched = TRY(function.sql.move(portal, name(), movement));
        function.row_count = fetched.count;
        function.set_found(fetched.count > 0);
        if (!moves)
            TRY(into.assign(function, fetched.fields,
                            fetched.row ? std::move(*fetched.row) : std::vector<Value>()));
        return Flow::kNext;
    }
    bool moves = false;
    std::string direction;
    SqlPtr count;
    Place place;
    Places into;
};

class CloseStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "CLOSE"; }
    Result<Flow> run(Activation& function) override {
        TRY(function.sql.close(TRY(cursor_name(function, place))));
        return Flow::kNext;
    }
    Place place;
};

}  // namespace

CursorOpener make_bound_opener(std::uint32_t variable, const std::vector<Sql>& arguments,
                               int position, Compiler& compiler) {
    const Variable& declared = compiler.program().variables[variable];
    const std::string& name = declared.name;
    const Declaration& cursor = *declared.cursor;
    if (arguments.size() != cursor.arguments.size())
        compiler.fail(
            arguments.empty() ? error(SqlState::kSyntaxError, "cursor \"{}\" has arguments", name)
            : cursor.arguments.empty()
                ? error(SqlState::kSyntaxError, "cursor \"{}\" has no arguments", name)
            : arguments.size() < cursor.arguments.size()
                ? error(SqlState::kSyntaxError, "not enough arguments for cursor \"{}\"", name)
                : error(SqlState::kSyntaxError, "too many arguments for cursor \"{}\"", name),
            position);
    struct Bound {
        std::vector<SqlPtr> arguments;
        std::vector<std::uint32_t> variables;
        SqlPtr query;
    };
    auto bound = std::make_shared<Bound>();
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        // An argument is either named (name := value) or positional.
        std::size_t at = i;
        Sql value = arguments[i];
        for (std::size_t named = 0; named < cursor.arguments.size(); ++named) {
            const std::string& wanted = cursor.arguments[named].name;
            std::size_t behind = value.text.find_first_not_of(" \t\n", wanted.size());
            if (!value.text.starts_with(wanted) || behind == std::string::npos) continue;
            const std::string_view rest = std::string_view(value.text).substr(behind);
            if (!rest.starts_with(":=") && !rest.starts_with("=>")) continue;
            at = named;
            value.text = value.text.substr(behind + 2);
            break;
        }
        bound->arguments.resize(cursor.arguments.size());
        if (bound->arguments[at])
            compiler.fail(
                error(SqlState::kSyntaxError,
                      "value for parameter \"{}\" of cursor \"{}\" specified more than once",
                      cursor.arguments[at].name, name),
                position);
        bound->arguments[at] = compiler.expression(value);
    }
    const auto first_argument = static_cast<std::uint32_t>(compiler.program().variables.size());
    compiler.open_scope("");
    for (const CursorArgument& argument : cursor.arguments) {
        Result<Type> type = compiler.type(argument.type);
        if (!type.ok()) compiler.fail(type.take_error(), argument.type.position);
        bound->variables.push_back(compiler.declare(argument.name, *type));
    }
    compiler.check(cursor.query.text, cursor.query.position, 0);
    bound->query = compiler.query(cursor.query.text);
    bound->query->hide_variables(variable, first_argument);
    compiler.close_scope();
    return [bound, slot = declared.slot, scroll = cursor.scroll](
               Activation& function, std::vector<RowTypeField>& fields) -> Result<std::string> {
        for (std::size_t i = 0; i < bound->arguments.size(); ++i)
            TRY(function.assign(bound->variables[i], TRY(bound->arguments[i]->evaluate(function))));
        fields = fields_of(*TRY(bound->query->prepare(function)));
        const Value& known = function.values[slot];
        return bound->query->open(
            function, std::string(known.is_null() ? "" : known.as<std::string_view>()), scroll);
    };
}

StepPtr make_step(const Statement& statement, const Open& open, Compiler& compiler) {
    auto step = std::make_unique<OpenStep>(statement.line);
    step->place = cursor_place(open.cursor, compiler);
    const Variable& variable = compiler.program().variables[step->place.variable];
    if (open.query) {
        if (variable.cursor)
            compiler.fail(error(SqlState::kSyntaxError, "syntax error at \"FOR\", expected \"(\""),
                          open.cursor.position);
        step->query = compiler.query_text(*open.query);
        step->scroll = open.scroll;
        return step;
    }
    if (!variable.cursor)
        compiler.fail(Error(SqlState::kSyntaxError, "syntax error, expected \"FOR\""),
                      open.cursor.position);
    step->open_cursor =
        make_bound_opener(step->place.variable, open.arguments, open.cursor.position, compiler);
    return step;
}

StepPtr make_step(const Statement& statement, const Fetch& fetch, Compiler& compiler) {
    auto step = std::make_unique<FetchStep>(statement.line);
    step->moves = fetch.moves;
    step->direction = fetch.direction;
    step->count = compiler.expression(fetch.count, {type_oid::kInt4});
    step->place = cursor_place(fetch.cursor, compiler);
    step->into = compiler.places(fetch.into);
    return step;
}

StepPtr make_step(const Statement& statement, const Close& close, Compiler& compiler) {
    auto step = std::make_unique<CloseStep>(statement.line);
    step->place = cursor_place(close.cursor, compiler);
    return step;
}

}  // namespace aerolith::plpgsql
