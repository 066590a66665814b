#include "common/scoped_value.h"
#include "executor/operators/later_runs.h"
#include "plpgsql/compiler.h"
#include "plpgsql/program.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith::plpgsql {
namespace {

/// While it exists, the statements of a loop's body know the values of the loop's variables in later iterations, and can
/// batch their requests. See docs/internals/batched-reads.md.
class LaterIterations {
  public:
    LaterIterations(Activation& function, const Steps& body)
        : function_(function),
          body_(body),
          outer_(function.later, nullptr),
          is_wanted_(function.sql.batches_statements()) {}

    /// Begins an iteration. If it returns true, the caller must call expect().
    bool needs_more() { return is_wanted_ && (!runs_ || ++runs_->current == runs_->count); }
    /// Declares that `count` iterations remain, of which the current one has the number 0 for `assign`.
    void expect(std::size_t count, decltype(LaterRuns::assign) assign);
    /// Stores `value` in `values` as the target of this column would. Does nothing if that needs more than a conversion
    /// between integers.
    void assign(const Places& targets, std::size_t column, Value value,
                std::vector<Value>& values) const;

  private:
    Activation& function_;
    const Steps& body_;
    std::unique_ptr<LaterRuns> runs_;
    const ScopedValue<LaterRuns*> outer_;
    const bool is_wanted_;
};

void LaterIterations::expect(std::size_t count, decltype(LaterRuns::assign) assign) {
    runs_ =
        std::make_unique<LaterRuns>(std::move(assign), 0, std::min(count, LaterRuns::kMaxCount));
    runs_->is_certain = body_.size() == 1 && body_[0]->is_plain_statement();
    function_.later = count > 1 ? runs_.get() : nullptr;
}

void LaterIterations::assign(const Places& targets, std::size_t column, Value value,
                             std::vector<Value>& values) const {
    std::uint32_t slot = 0;
    Type type;
    if (targets.is_record) {
        const Shape* shape = function_.shapes[targets.places[0].variable];
        if (!shape || column >= shape->fields.size()) return;
        slot = shape->first + static_cast<std::uint32_t>(column);
        type = shape->fields[column].type;
    } else {
        if (column >= targets.places.size()) return;
        const Place& place = targets.places[column];
        const Variable& variable = function_.program.variables[place.variable];
        if (variable.is_record || place.part || !place.subscripts.empty()) return;
        slot = variable.slot;
        type = variable.type;
    }
    const auto is_integer = [](Oid oid) {
        return oid == type_oid::kInt4 || oid == type_oid::kInt8;
    };
    if (slot >= values.size()) return;
    if (value.type().oid == type.oid && (type.typmod < 0 || value.type() == type)) {
        values[slot] = std::move(value);
    } else if (is_integer(type.oid) && is_integer(value.type().oid)) {
        Result<Value> converted = function_.sql.convert(std::move(value), type);
        if (converted.ok()) values[slot] = std::move(*converted);
    }
}

/// Base class of the loops. Handles EXIT and CONTINUE for this loop and for enclosing ones.
class LoopStep : public Step {
  public:
    using Step::Step;
    std::string label;
    Steps body;

  protected:
    /// Runs one iteration. Returns nullopt if the loop continues, or else the flow with which it ends.
    [[gnu::always_inline]] Result<std::optional<Flow>> turn(Activation& function) {
        constexpr unsigned kTurnsBetween = 32;
        if (++turns_ % kTurnsBetween == 0) TRY(function.sql.eval().check_interrupts());
        const std::size_t done = function.take_shortcuts(body);
        if (done == body.size()) return std::optional<Flow>();
        const Flow flow = TRY(function.run(std::span(body).subspan(done)));
        function.current = this;
        if (flow == Flow::kNext) return std::optional<Flow>();
        if (flow == Flow::kReturn) return std::optional(flow);
        if (!function.exit_label.empty() && function.exit_label != label)
            return std::optional(flow);
        function.exit_label.clear();
        return flow == Flow::kExit ? std::optional(Flow::kNext) : std::nullopt;
    }

  private:
    unsigned turns_ = 0;
};

class PlainLoop final : public LoopStep {
  public:
    using LoopStep::LoopStep;
    std::string_view name() const override { return condition ? "WHILE" : "LOOP"; }
    Result<Flow> run(Activation& function) override {
        while (!condition || TRY(condition->is_true(function)))
            if (const std::optional<Flow> end = TRY(turn(function))) return *end;
        return Flow::kNext;
    }
    SqlPtr condition;
};

class RangeLoop final : public LoopStep {
  public:
    using LoopStep::LoopStep;
    std::string_view name() const override { return "FOR with integer loop variable"; }
    Result<Flow> run(Activation& function) override {
        std::int64_t at = TRY(bound(function, *from, "lower bound"));
        const std::int64_t last = TRY(bound(function, *to, "upper bound"));
        const std::int64_t by = step ? TRY(bound(function, *step, "BY value")) : 1;
        if (by <= 0)
            return Error(SqlState::kInvalidParameterValue,
                         "BY value of FOR loop must be greater than zero");
        bool found = false;
        const std::uint32_t slot = function.program.variables[variable].slot;
        const std::int64_t stride = reverse ? -by : by;
        LaterIterations later(function, body);
        for (; reverse ? at >= last : at <= last; at += stride) {
            found = true;
            if (later.needs_more()) [[unlikely]]
                later.expect(static_cast<std::size_t>((last - at) / stride + 1),
                             [=](std::size_t n, std::vector<Value>& values) {
                                 values[slot] = Value::int4(static_cast<std::int32_t>(
                                     at + stride * static_cast<std::int64_t>(n)));
                             });
            function.values[slot].set({type_oid::kInt4}, static_cast<std::int32_t>(at));
            if (const std::optional<Flow> end = TRY(turn(function))) {
                function.set_found(true);
                return *end;
            }
        }
        function.set_found(found);
        return Flow::kNext;
    }
    std::uint32_t variable = 0;
    bool reverse = false;
    SqlPtr from, to, step;

  private:
    static Result<std::int64_t> bound(Activation& function, EmbeddedSql& sql,
                                      std::string_view what) {
        const Value value = TRY(sql.evaluate(function));
        if (value.is_null())
            return error(SqlState::kNullValueNotAllowed, "{} of FOR loop cannot be null", what);
        return value.as<std::int32_t>();
    }
};

/// Iterates over the rows of a query or a bound cursor, fetching them in batches.
class QueryLoop final : public LoopStep {
  public:
    using LoopStep::LoopStep;
    std::string_view name() const override {
        return cursor             ? "FOR over cursor"
               : query.is_dynamic ? "FOR over EXECUTE statement"
                                  : "FOR over SELECT rows";
    }
    Result<Flow> run(Activation& function) override {
        std::vector<RowTypeField> fields;
        std::string portal;
        if (open_cursor) {
            portal = TRY(open_cursor(function, fields));
        } else {
            TRY(query.use(function, [&](EmbeddedSql& sql, Activation& values) -> Status {
                fields = fields_of(*TRY(sql.prepare(values)));
                portal = TRY(sql.open(values, "", false, false));
                return {};
            }));
        }
        function.sql.keep_beyond_transaction(portal);
        const bool is_unnamed = cursor && function.values[cursor->slot].is_null();
        if (is_unnamed)
            function.values[cursor->slot] = Value::of<std::string_view>(cursor->type, portal);
        Result<Flow> flow = each_row(function, portal, fields);
        if (is_unnamed) function.values[cursor->slot] = Value::null(cursor->type);
        Status closed = function.sql.close(portal);
        if (flow.ok()) TRY(std::move(closed));
        return flow;
    }

    Places places;
    QueryText query;
    const Variable* cursor = nullptr;
    CursorOpener open_cursor;

  private:
    Result<Flow> each_row(Activation& function, const std::string& portal,
                          const std::vector<RowTypeField>& fields) {
        bool found = false;
        // Do not prefetch if the body may end the transaction or use the cursor's position.
        const bool one_by_one = function.in_procedure || cursor;
        for (std::uint64_t ahead = one_by_one ? 1 : 10;; ahead = one_by_one ? 1 : 50) {
            const Chunk rows = TRY(function.sql.fetch(portal, ahead));
            if (rows.size == 0) break;
            LaterIterations later(function, body);
            for (std::size_t at = 0; at < rows.size; ++at) {
                found = true;
                TRY(places.assign(function, fields, row_of(rows, at)));
                if (later.needs_more())
                    later.expect(
                        rows.size - at, [&, at](std::size_t n, std::vector<Value>& values) {
                            for (std::size_t i = 0; i < rows.columns.size(); ++i)
                                later.assign(places, i, rows.columns[i].value(at + n), values);
                        });
                if (const std::optional<Flow> end = TRY(turn(function))) {
                    function.set_found(true);
                    return *end;
                }
            }
        }
        if (!found) TRY(places.assign(function, fields, {}));
        function.set_found(found);
        return Flow::kNext;
    }
};

class ArrayLoop final : public LoopStep {
  public:
    using LoopStep::LoopStep;
    std::string_view name() const override { return "FOREACH over array"; }
    Result<Flow> run(Activation& function) override {
        const Value array = TRY(expression->evaluate(function));
        const TypeInfo& type_of_array = type_info(base_type(array.type()).oid);
        if (array.is_null())
            return Error(SqlState::kNullValueNotAllowed, "FOREACH expression must not be null");
        if (!type_of_array.is_array())
            return error(SqlState::kDatatypeMismatch,
                         "FOREACH expression must yield an array, not type {}",
                         format_type(array.type()));
        const ArrayView view(array.as<std::string_view>());
        const auto dimensions = view.dimensions();
        if (slice < 0 || static_cast<std::size_t>(slice) > dimensions.size())
            return error(SqlState::kArraySubscriptError,
                         "slice dimension ({}) is out of the valid range 0..{}", slice,
                         dimensions.size());
        if (const Place& target = places.places[0];
            slice > 0 && target.field.empty() &&
            !type_info(base_type(function.type_of(target.variable)).oid).is_array())
            return Error(SqlState::kDatatypeMismatch,
                         "FOREACH ... SLICE loop variable must be of an array type");
        const std::vector<ArrayDimension> part(dimensions.end() - slice, dimensions.end());
        std::size_t size = 1;
        for (const ArrayDimension& dimension : part)
            size *= static_cast<std::size_t>(dimension.size);
        const Type element{view.element_type(), -1};
        bool found = false;
        ArrayView::Cursor at = view.elements();
        LaterIterations later(function, body);
        while (at.next()) {
            found = true;
            Value value = value_at(at, element);
            if (slice == 0 && places.places.size() == 1 && !places.is_record &&
                later.needs_more()) {
                std::vector<Value> next{value};
                for (auto ahead = at; next.size() < LaterRuns::kMaxCount && ahead.next();)
                    next.push_back(value_at(ahead, element));
                later.expect(next.size(), [&, next](std::size_t n, std::vector<Value>& values) {
                    later.assign(places, 0, next[n], values);
                });
            }
            if (slice > 0) {
                ArrayBuilder builder(element.oid);
                for (std::size_t i = 0; i < size; ++i) {
                    if (i > 0) at.next();
                    builder.add_value(value_at(at, element));
                }
                value = builder.to_value(array.type(), part);
            }
            const Type type = value.type();
            TRY(places.assign(function, {{"", type}}, {std::move(value)}));
            if (const std::optional<Flow> end = TRY(turn(function))) {
                function.set_found(true);
                return *end;
            }
        }
        function.set_found(found);
        return Flow::kNext;
    }
    Places places;
    int slice = 0;
    SqlPtr expression;

  private:
    static Value value_at(const ArrayView::Cursor& at, Type element) {
        return nullable_value(element, at.is_null(), at.datum());
    }
};

class ExitStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return flow == Flow::kExit ? "EXIT" : "CONTINUE"; }
    Result<Flow> run(Activation& function) override {
        if (condition && !TRY(condition->is_true(function))) return Flow::kNext;
        function.exit_label = label;
        return flow;
    }
    Flow flow = Flow::kExit;
    std::string label;
    SqlPtr condition;
};

template <class LoopKind>
std::unique_ptr<LoopKind> new_loop(const Statement& statement) {
    auto step = std::make_unique<LoopKind>(statement.line);
    step->label = statement.label;
    return step;
}

void fill_body(LoopStep& step, const Body& body, Compiler& compiler) {
    compiler.loops.push_back(step.label.empty() ? "*" : step.label + "*");
    step.body = compiler.steps(body);
    compiler.loops.pop_back();
}

}  // namespace

StepPtr make_step(const Statement& statement, const Loop& loop, Compiler& compiler) {
    auto step = new_loop<PlainLoop>(statement);
    step->condition = compiler.expression(loop.condition, {type_oid::kBool});
    fill_body(*step, loop.body, compiler);
    return step;
}

StepPtr make_step(const Statement& statement, const ForRange& loop, Compiler& compiler) {
    auto step = new_loop<RangeLoop>(statement);
    const Type integer{type_oid::kInt4};
    step->from = compiler.expression(loop.from, integer);
    step->to = compiler.expression(loop.to, integer);
    step->step = compiler.expression(loop.step, integer);
    step->reverse = loop.reverse;
    compiler.open_scope(statement.label);
    step->variable = compiler.declare(loop.variable, integer);
    fill_body(*step, loop.body, compiler);
    compiler.close_scope();
    return step;
}

StepPtr make_step(const Statement& statement, const ForQuery& loop, Compiler& compiler) {
    auto step = new_loop<QueryLoop>(statement);
    if (loop.cursor.name.empty()) {
        step->places = compiler.places(loop.targets);
        step->query = compiler.query_text(loop.query);
        fill_body(*step, loop.body, compiler);
        return step;
    }
    const Place place = compiler.place(loop.cursor);
    const Variable& variable = compiler.program().variables[place.variable];
    if (!variable.cursor)
        compiler.fail(
            Error(SqlState::kSyntaxError, "cursor FOR loop must use a bound cursor variable"),
            loop.cursor.position);
    step->cursor = &variable;
    step->open_cursor =
        make_bound_opener(place.variable, loop.arguments, loop.cursor.position, compiler);
    compiler.open_scope(statement.label);
    step->places.is_record = true;
    step->places.places.emplace_back().variable =
        compiler.declare(loop.targets[0].name[0], {type_oid::kRecord});
    fill_body(*step, loop.body, compiler);
    compiler.close_scope();
    return step;
}

StepPtr make_step(const Statement& statement, const ForEach& loop, Compiler& compiler) {
    auto step = new_loop<ArrayLoop>(statement);
    step->places = compiler.places(loop.targets);
    step->slice = loop.slice;
    step->expression = compiler.expression(loop.array);
    fill_body(*step, loop.body, compiler);
    return step;
}

StepPtr make_step(const Statement& statement, const Exit& exit, Compiler& compiler) {
    auto step = std::make_unique<ExitStep>(statement.line);
    step->flow = exit.continues ? Flow::kContinue : Flow::kExit;
    step->label = exit.label;
    step->condition = compiler.expression(exit.condition, {type_oid::kBool});
    const std::string_view word = exit.continues ? "CONTINUE" : "EXIT";
    const bool in_loop =
        std::ranges::any_of(compiler.loops, [](const auto& name) { return name.ends_with('*'); });
    if (exit.label.empty()) {
        if (!in_loop)
            compiler.fail(
                Error(SqlState::kSyntaxError,
                      exit.continues ? "CONTINUE cannot be used outside a loop"
                                     : "EXIT cannot be used outside a loop, unless it has "
                                       "a label"),
                -1);
        return step;
    }
    const bool names_loop =
        std::ranges::find(compiler.loops, exit.label + "*") != compiler.loops.end();
    const bool names_block = std::ranges::find(compiler.loops, exit.label) != compiler.loops.end();
    if (!names_loop && !names_block)
        compiler.fail(error(SqlState::kSyntaxError,
                            "there is no label \"{}\" attached to any block or loop enclosing this "
                            "statement",
                            exit.label),
                      -1);
    if (!names_loop && exit.continues)
        compiler.fail(error(SqlState::kSyntaxError, "block label \"{}\" cannot be used in {}",
                            exit.label, word),
                      -1);
    return step;
}

}  // namespace aerolith::plpgsql
