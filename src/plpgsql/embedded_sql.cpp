#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>

#include "executor/operators/later_runs.h"
#include "parser/parser.h"
#include "planner/physical/plan.h"
#include "plpgsql/call_frame.h"
#include "plpgsql/program.h"
#include "types/array/array.h"
#include "types/array/array_in_place.h"
#include "types/text/collation.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith::plpgsql {
namespace {

/// Returns the whole text if it has one statement or a syntax error, which prepare() then reports.
std::vector<std::string_view> split_statements(std::string_view text) {
    const bool is_blank = text.find_first_not_of(" \t\r\n") == text.npos;
    const bool has_comment = text.find("--") != text.npos || text.find("/*") != text.npos;
    if (!is_blank && !has_comment && text.find(';') == text.npos) return {text};
    const Result<std::vector<RawStatement>> parsed = Parser().parse(text);
    if (!parsed.ok() || parsed->size() == 1) return {text};
    std::vector<std::string_view> statements;
    for (const RawStatement& raw : *parsed)
        statements.push_back(
            text.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length)));
    return statements;
}

/// Returns nullopt unless the value, which is not NULL, is a one-dimensional array that can grow.
std::optional<std::int32_t> subscript_after_last(const Value& value) {
    if (!type_info(value.type().oid).is_array()) return std::nullopt;
    const ArrayView array(value.as<std::string_view>());
    if (array.dimension_count() != 1) return std::nullopt;
    const std::int64_t next = std::int64_t{array.dimension(0).lower} + array.dimension(0).size;
    return next < INT32_MAX ? std::optional(static_cast<std::int32_t>(next)) : std::nullopt;
}

Status assign_element(Value& array, std::int32_t subscript, const Value& element) {
    if (array_assign_in_place(array, subscript, element)) return {};
    std::string changed;
    TRY(array_assign(array.as<std::string_view>(), {subscript}, element, changed));
    array = Value::of<std::string_view>(array.type(), changed);
    return {};
}

}  // namespace

/// Resolves variable names in the scope of an embedded statement, and records which records it reads.
class EmbeddedSql::Names final : public Variables {
  public:
    Names(EmbeddedSql& sql, Activation& function) : sql_(sql), function_(function) {}

    Result<std::optional<Variable>> find(std::span<const std::string_view> name) override {
        // x, record.field, block.x, block.record.field
        for (const Scope* scope = &sql_.scope_; scope; scope = scope->outer) {
            if (auto found = scope->variables.find(std::string(name[0]));
                found != scope->variables.end() && is_visible(found->second))
                return in_variable(found->second, name.subspan(1));
            if (name.size() < 2 || scope->label != name[0]) continue;
            if (auto found = scope->variables.find(std::string(name[1]));
                found != scope->variables.end() && is_visible(found->second))
                return in_variable(found->second, name.subspan(2));
        }
        return std::optional<Variable>();
    }
    std::vector<Oid> parameter_types() const override { return function_.program.argument_types; }
    const Collation* call_collation() const override { return function_.program.collation; }
    Conflict conflict() const override { return function_.program.conflict; }
    std::optional<Rows> find_rows(std::string_view name) override {
        for (std::size_t i = 0; i < function_.table_names.size(); ++i) {
            if (function_.table_names[i].first != name) continue;
            Rows rows;
            rows.number =
                std::next(function_.tables.begin(), static_cast<std::ptrdiff_t>(i))->first;
            for (const RowTypeField& field : function_.table_names[i].second)
                rows.columns.push_back({field.name, 0, field.type, field.collation});
            return rows;
        }
        return {};
    }

  private:
    bool is_visible(std::uint32_t number) const {
        return number < sql_.hidden_.first || number >= sql_.hidden_.second;
    }

    void note_read(const Variable& variable) {
        if (!function_.program.prints_strict_params) return;
        for (const Place& place : variable.places) sql_.read_names_[place.parameter] = place.name;
    }

    Result<std::optional<Variable>> in_variable(std::uint32_t number,
                                                std::span<const std::string_view> rest) {
        const plpgsql::Variable& variable = function_.program.variables[number];
        Variable found;
        found.name = variable.name;
        sql_.reads_found_ |= number == function_.program.found;
        if (!variable.is_record) {
            if (!rest.empty()) return std::optional<Variable>();
            found.places.push_back(
                {variable.name, variable.slot, variable.type, variable.collation});
            note_read(found);
            return std::optional(std::move(found));
        }
        const Shape* shape = function_.shapes[number];
        if (!shape && rest.empty()) {
            TRY(function_.assign_row(number, {}, {}));
            shape = function_.shapes[number];
        }
        if (!shape || (shape->fields.empty() && !rest.empty()))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "record \"{}\" is not assigned yet", variable.name)
                .detail("The tuple structure of a not-yet-assigned record is indeterminate.");
        sql_.records_.emplace_back(number, shape);
        for (std::size_t i = 0; i < shape->fields.size(); ++i) {
            const RowTypeField& field = shape->fields[i];
            // Unlike a variable, a field does not inherit the collation of the call.
            const bool is_default = !field.collation && call_collation() &&
                                    base_type(field.type).oid != type_oid::kName &&
                                    !domain_collation(field.type.oid) &&
                                    type_info(field.type.oid).collation != kInvalidOid;
            if (rest.empty() || field.name == rest[0])
                found.places.push_back({field.name, shape->first + static_cast<std::uint32_t>(i),
                                        field.type,
                                        is_default ? find_collation("default") : field.collation});
        }
        found.is_record = rest.empty();
        found.row_type = base_type(function_.type_of(number)).oid;
        if (rest.empty()) found.existence = Place{"", shape->existence(), {type_oid::kBool}};
        if (found.places.empty() && !rest.empty())
            return error(SqlState::kUndefinedColumn, "record \"{}\" has no field \"{}\"",
                         variable.name, rest[0]);
        note_read(found);
        return std::optional(std::move(found));
    }

    EmbeddedSql& sql_;
    Activation& function_;
};

const std::uint32_t* EmbeddedSql::find(std::string_view name) const {
    for (const Scope* scope = &scope_; scope; scope = scope->outer) {
        if (auto found = scope->variables.find(std::string(name)); found != scope->variables.end())
            return &found->second;
    }
    return nullptr;
}

bool EmbeddedSql::fits(const Activation& function) const {
    for (const auto& [record, shape] : records_)
        if (function.shapes[record] != shape) return false;
    return tables_ == function.table_names;
}

Result<PreparedPtr> EmbeddedSql::prepare(Activation& function) {
    if (prepared_ && fits(function) && function.sql.is_current(*prepared_)) return prepared_;
    lone_.reset();
    code_.reset();
    plain_in_ = 0;
    appends_to_.reset();
    records_.clear();
    read_names_.clear();
    tables_ = function.table_names;
    Names names(*this, function);
    Result<PreparedPtr> prepared = stored_ ? function.sql.prepare(stored_, names)
                                           : function.sql.prepare(text_, names, wanted_);
    if (!prepared.ok()) {
        prepared_.reset();
        Error failure = prepared.take_error();
        Diagnostic& diagnostic = failure.diagnostic();
        if (diagnostic.position >= 0 && diagnostic.internal_query.empty()) {
            constexpr int kSelect = 7;
            diagnostic.internal_query = is_expression_ ? text_.substr(kSelect) : text_;
            diagnostic.internal_position = std::exchange(diagnostic.position, -1);
            if (is_expression_ && diagnostic.internal_position >= kSelect)
                diagnostic.internal_position -= kSelect;
        }
        return failure;
    }
    prepared_ = std::move(*prepared);
    prepared_->variables = nullptr;
    const PhysicalPlan* plan = prepared_->plan.get();
    function.program.has_effects |= !plan || !plan->read_only || plan->snapshot_use.is_unknown ||
                                    plan->snapshot_use.has_lasting_effects;
    if (std::shared_ptr<const Expr> expr = FunctionSql::simple_expression(*prepared_)) {
        code_ = ScalarTree::compile(expr, false);
        if (code_ && !code_->calls_routines()) plain_in_ = prepared_->catalog_number;
        constexpr Oid kTextConcatenation = 1258, kArrayAppend = 378;
        if (expr->kind == ExprKind::kFunction &&
            (expr->call().function->spec->oid == kTextConcatenation ||
             expr->call().function->spec->oid == kArrayAppend) &&
            expr->children[0]->kind == ExprKind::kParameter) {
            appends_to_ = expr->children[0]->get<ParameterRef>().index;
            appended_ = std::make_shared<PreparedExpression>(
                std::shared_ptr<const Expr>(expr, expr->children[1].get()));
        }
        lone_ = std::make_shared<PreparedExpression>(std::move(expr));
    }
    return prepared_;
}

Result<bool> EmbeddedSql::evaluate_into(Activation& function, Type type, Value& into) {
    if (ScalarTree* code = code_into(function, type)) {
        TRY(code->evaluate(function.values, function.sql, into));
        return true;
    }
    ScalarTree* tree = lone_ ? lone_->scalar_tree() : nullptr;
    if (!tree || prepared_->fields[0].type != type || !fits(function) ||
        !function.sql.is_current(*prepared_))
        return false;
    TRY(tree->evaluate(function.values, function.sql, into));
    into.set_type(type);
    return true;
}

Result<Value> EmbeddedSql::evaluate(Activation& function) {
    Value value;
    if (has_plain_code(function)) {
        TRY(code_->evaluate(function.values, function.sql, value));
        if (wanted_.oid == kInvalidOid || wanted_.oid == value.type().oid) return value;
        return function.sql.convert(std::move(value), wanted_);
    }
    // Hold references: a recursive call may replan this statement.
    const PreparedPtr prepared = TRY(prepare(function));
    if (const std::shared_ptr<ScalarTree> code = code_) {
        if (code->calls_routines()) TRY(function.sql.check_not_speculative());
        const FunctionSql::OwnSnapshot snapshot(
            function.sql, code->calls_routines() && !function.reads_as_caller);
        TRY(code->evaluate(function.values, function.sql, value));
    } else if (const std::shared_ptr<PreparedExpression> lone = lone_) {
        value = TRY(lone->evaluate(function.sql, function.values, function.reads_as_caller));
    } else {
        FirstRows first(2);
        TRY(run(function, first));
        if (first.rows.size() > 1)
            return Error(SqlState::kCardinalityViolation, "query returned more than one row");
        const std::vector<RowTypeField> fields = fields_of(*prepared_);
        if (fields.size() != 1)
            return error(SqlState::kSyntaxError, "query returned {} columns", fields.size());
        value = first.rows.empty() ? Value::null(fields[0].type) : std::move(first.rows[0][0]);
    }
    if (wanted_.oid == kInvalidOid || wanted_ == value.type()) return value;
    return function.sql.convert(std::move(value), wanted_);
}

/// Appends in place, without copying the variable's current value.
Result<bool> EmbeddedSql::append(Activation& function) {
    constexpr std::size_t kLongest = 256u << 20;  // above this, || itself checks the length limit
    const std::uint32_t slot = *appends_to_;
    const Value& target = function.values[slot];
    if (target.is_null() || !fits(function) || !function.sql.is_current(*prepared_) ||
        target.as<std::string_view>().size() > kLongest)
        return false;
    const std::optional<std::int32_t> subscript = subscript_after_last(target);
    if (!subscript && target.type().oid != type_oid::kText) return false;
    const std::shared_ptr<PreparedExpression> appended = appended_;
    const Value more =
        TRY(appended->evaluate(function.sql, function.values, function.reads_as_caller));
    if (subscript)
        TRY(assign_element(function.values[slot], *subscript, more));
    else if (more.is_null())
        function.values[slot] = Value::null({type_oid::kText});
    else
        function.values[slot].append(more.as<std::string_view>());
    return true;
}

Result<bool> EmbeddedSql::is_true(Activation& function) {
    Value value;
    if (!TRY(evaluate_into(function, {type_oid::kBool}, value))) value = TRY(evaluate(function));
    return !value.is_null() && value.as<bool>();
}

Result<std::uint64_t> EmbeddedSql::run(Activation& function, PushTarget& target) {
    const PreparedPtr prepared = TRY(prepare(function));
    Names names(*this, function);
    prepared->variables = &names;  // in case it must be replanned
    const CallFrame frame(function, this);
    // After a wait or a lock, a statement must see the commits that preceded it.
    LaterRuns* later = function.later;
    if (later && !later->is_certain && !function.reads_as_caller && function.program.has_effects)
        later = nullptr;
    if (reads_found_) later = nullptr;  // each run changes that value for the next
    Result<std::uint64_t> rows = function.sql.run(
        *prepared, function.values, function.reads_as_caller, target, &function.tables, later);
    prepared->variables = nullptr;
    if (rows.ok()) return rows;
    return with_statement(rows.take_error());
}

Result<std::optional<std::uint64_t>> EmbeddedSql::run_utility_statement(Activation& function,
                                                                        Client& client) {
    const PreparedPtr prepared = TRY(prepare(function));
    Names names(*this, function);
    const CallFrame frame(function, this);
    Result<std::string> tag =
        function.sql.run_utility_statement(*prepared, names, function.values, client);
    if (!tag.ok()) return with_statement(tag.take_error());
    std::optional<std::uint64_t> count;
    if (!tag->empty() && std::isdigit(tag->back()))
        count = std::stoull(tag->substr(tag->rfind(' ')));
    return count;
}

bool EmbeddedSql::is_null_literal() const {
    return boost::iequals(boost::trim_right_copy(text_), "SELECT NULL");
}

std::string EmbeddedSql::context_line() const {
    return is_expression_ ? "SQL expression \"" + text_.substr(7) + "\""
                          : "SQL statement \"" + text_ + "\"";
}

std::string EmbeddedSql::parameters_text(const Activation& function) const {
    std::map<std::uint32_t, std::string> names = read_names_;
    const bool is_dynamic = function.program.variables.empty();
    for (std::uint32_t i = 0; is_dynamic && i < function.values.size(); ++i)
        names[i] = fmt::format("${}", i + 1);
    std::string text;
    for (const auto& [slot, name] : names) {
        const Value& value = function.values[slot];
        text += fmt::format("{}{} = {}", text.empty() ? "" : ", ", name,
                            value.is_null()
                                ? "NULL"
                                : single_quoted(printed_text(value, function.sql.eval().format())));
    }
    return text;
}

Error EmbeddedSql::with_statement(Error failure) const {
    std::string& context = failure.diagnostic().context;
    if (!context.empty()) context += '\n';
    context += context_line();
    failure.diagnostic().position = -1;
    return failure;
}

Result<std::string> EmbeddedSql::open(Activation& function, std::string name,
                                      std::optional<bool> scroll, bool is_positioned) {
    const PreparedPtr prepared = TRY(prepare(function));
    if (!prepared->returns_rows)
        return Error(SqlState::kInvalidCursorDefinition, "cannot open this statement as a cursor");
    if (function.reads_as_caller) TRY(check_allowed_in_stable_function(*prepared));
    Names names(*this, function);
    prepared->variables = &names;
    Result<std::string> opened = function.sql.open(prepared, function.values, std::move(name),
                                                   scroll, is_positioned, function.tables);
    prepared->variables = nullptr;
    return opened;
}

Status QueryText::use(Activation& function, const Use& use, const Use& leading) const {
    if (!is_dynamic) return use(*sql, function);
    function.program.has_effects = true;
    const Value text = TRY(sql->evaluate(function));
    if (text.is_null())
        return Error(SqlState::kNullValueNotAllowed, "query string argument of EXECUTE is null");
    Program program;
    program.name = function.program.name;
    program.prints_strict_params = function.program.prints_strict_params;
    std::vector<Value> values;
    for (const SqlPtr& argument : arguments) {
        Value value = TRY(argument->evaluate(function));
        if (value.type().oid == type_oid::kUnknown)
            value = TRY(function.sql.convert(std::move(value), {type_oid::kText}));
        program.argument_types.push_back(value.type().oid);
        values.push_back(std::move(value));
    }
    program.slots = static_cast<std::uint32_t>(values.size());
    Activation inner(program, function.sql);
    inner.values = std::move(values);
    inner.reads_as_caller = function.reads_as_caller;
    inner.tables = function.tables;
    inner.table_names = function.table_names;
    const Scope scope;
    const std::vector<std::string_view> statements =
        leading ? split_statements(text.as<std::string_view>())
                : std::vector{text.as<std::string_view>()};
    for (const std::string_view& statement : statements) {
        EmbeddedSql dynamic(std::string(statement), scope);
        TRY((&statement == &statements.back() ? use : leading)(dynamic, inner));
    }
    return {};
}

}  // namespace aerolith::plpgsql
