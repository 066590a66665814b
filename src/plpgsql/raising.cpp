#include "functions/text/text_functions.h"
#include "plpgsql/compiler.h"
#include "types/type_info.h"

/// RAISE, ASSERT and the names of error conditions.
namespace aerolith::plpgsql {

std::string code_of_condition(std::string_view name) {
    const bool is_code = name.size() == 5 && std::ranges::all_of(name, [](char c) {
                             return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
                         });
    if (is_code) return std::string(name);
    const std::optional<SqlState> state = sqlstate_of_condition(name);
    return state ? std::string(sqlstate_code(*state)) : std::string();
}

bool matches(const std::string& condition, const Diagnostic& error) {
    const std::string_view code = code_of(error);
    if (condition == "others")
        return code != sqlstate_code(SqlState::kQueryCanceled) &&
               code != sqlstate_code(SqlState::kAssertFailure);
    const std::string wanted = code_of_condition(condition);
    return code == wanted || (wanted.ends_with("000") && code.starts_with(wanted.substr(0, 2)));
}

namespace {

std::string text_of(Activation& function, const Value& value) {
    return value.is_null() ? "<NULL>" : printed_text(value, function.sql.eval().format());
}

class RaiseStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "RAISE"; }

    Result<Flow> run(Activation& function) override {
        if (level.empty()) {
            if (function.handled) return function.handled->clone();
            return Error(SqlState::kStackedDiagnosticsAccessedWithoutActiveHandler,
                         "RAISE without parameters cannot be used outside an exception handler");
        }
        Diagnostic diagnostic;
        diagnostic.severity = severity();
        set_code(diagnostic, condition);
        diagnostic.message = condition;
        if (format) diagnostic.message = TRY(formatted(function));
        for (const auto& [option, value] : options) {
            const Value given = TRY(value->evaluate(function));
            if (given.is_null())
                return Error(SqlState::kNullValueNotAllowed,
                             "RAISE statement option cannot be null");
            const std::string text = text_of(function, given);
            if (option == repeated) return already_specified();
            if (option == "errcode" && code_of_condition(text).empty())
                return error(SqlState::kUndefinedObject, "unrecognized exception condition \"{}\"",
                             text);
            if (option == "errcode")
                set_code(diagnostic, text);
            else
                field(diagnostic, option) = text;
        }
        const bool fails = diagnostic.severity == Severity::kError;
        if (diagnostic.message.empty())
            diagnostic.message = condition.empty() ? std::string(code_of(diagnostic)) : condition;
        if (!fails) {
            if (diagnostic.state == SqlState::kRaiseException && diagnostic.custom_code.empty())
                diagnostic.state = diagnostic.severity == Severity::kWarning
                                       ? SqlState::kWarning
                                       : SqlState::kSuccessfulCompletion;
            diagnostic.context =
                fmt::format("PL/pgSQL function {} line {} at RAISE", function.program.name, line);
            TRY(function.sql.check_not_speculative());
            function.sql.eval().notice(std::move(diagnostic));
            return Flow::kNext;
        }
        Error raised(diagnostic.state, "");
        raised.diagnostic() = std::move(diagnostic);
        return std::move(raised).because(ErrorReason::kRaised);
    }

    std::string level, condition;
    std::optional<std::string> format;
    std::vector<SqlPtr> arguments;
    std::vector<std::pair<std::string, SqlPtr>> options;
    std::string repeated;  // an option that is given twice, which is an error only at run time

  private:
    Error already_specified() const {
        std::string word;
        upper_text(repeated, word);
        return error(SqlState::kSyntaxError, "RAISE option already specified: {}", word);
    }
    Severity severity() const {
        return level == "debug"     ? Severity::kDebug
               : level == "log"     ? Severity::kLog
               : level == "info"    ? Severity::kInfo
               : level == "notice"  ? Severity::kNotice
               : level == "warning" ? Severity::kWarning
                                    : Severity::kError;
    }
    static void set_code(Diagnostic& diagnostic, const std::string& condition) {
        diagnostic.custom_code.clear();
        diagnostic.state = SqlState::kRaiseException;
        if (condition.empty()) return;
        const std::string code = code_of_condition(condition);
        const std::optional<SqlState> known = sqlstate_of_code(code);
        if (known) diagnostic.state = *known;
        if (!known) diagnostic.custom_code = code;
    }
    static std::string& field(Diagnostic& diagnostic, const std::string& option) {
        return option == "message"      ? diagnostic.message
               : option == "detail"     ? diagnostic.detail
               : option == "hint"       ? diagnostic.hint
               : option == "column"     ? diagnostic.column_name
               : option == "constraint" ? diagnostic.constraint_name
               : option == "datatype"   ? diagnostic.data_type_name
               : option == "table"      ? diagnostic.table_name
                                        : diagnostic.schema_name;
    }
    Result<std::string> formatted(Activation& function) {
        std::string text;
        std::size_t next = 0;
        for (std::size_t i = 0; i < format->size(); ++i) {
            const char c = (*format)[i];
            if (c != '%') {
                text += c;
            } else if (i + 1 < format->size() && (*format)[i + 1] == '%') {
                text += '%';
                ++i;
            } else {
                text += text_of(function, TRY(arguments[next++]->evaluate(function)));
            }
        }
        return text;
    }
};

class AssertStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "ASSERT"; }
    Result<Flow> run(Activation& function) override {
        const bool is_off =
            TRY(function.sql.eval().setting("plpgsql.check_asserts", false)) == "off";
        if (is_off || TRY(condition->is_true(function))) return Flow::kNext;
        std::string text = "assertion failed";
        if (message)
            if (const Value given = TRY(message->evaluate(function)); !given.is_null())
                text = text_of(function, given);
        return Error(SqlState::kAssertFailure, std::move(text));
    }
    SqlPtr condition, message;
};

}  // namespace

StepPtr make_step(const Statement& statement, const Raise& raise, Compiler& compiler) {
    auto step = std::make_unique<RaiseStep>(statement.line);
    step->level = raise.level;
    step->condition = raise.condition;
    if (!raise.condition.empty() && code_of_condition(raise.condition).empty())
        compiler.fail(error(SqlState::kUndefinedObject, "unrecognized exception condition \"{}\"",
                            raise.condition),
                      -1);
    step->format = raise.format;
    step->arguments = compiler.expressions(raise.arguments);
    for (const Raise::Option& option : raise.options) {
        if (std::ranges::count(raise.options, option.name, &Raise::Option::name) > 1 ||
            (option.name == "message" && raise.format) ||
            (option.name == "errcode" && !raise.condition.empty()))
            step->repeated = option.name;
        step->options.emplace_back(option.name, compiler.expression(option.value));
    }
    return step;
}

StepPtr make_step(const Statement& statement, const Assert& assertion, Compiler& compiler) {
    auto step = std::make_unique<AssertStep>(statement.line);
    step->condition = compiler.expression(assertion.condition, {type_oid::kBool});
    step->message = compiler.expression(assertion.message);
    return step;
}

}  // namespace aerolith::plpgsql
