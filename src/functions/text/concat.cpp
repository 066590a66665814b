#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/registry.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void append_printed(const ArgumentRow& call, std::size_t at, std::string& out) {
    type_info(call.type(at)).print(call.datum(at), call.context.format(), out);
}

Status concat_all(const ArgumentRow& call, std::string& out) {
    for (std::size_t at = 0; at < call.size(); ++at)
        if (!call.is_null(at)) append_printed(call, at, out);
    return {};
}

Status concat_separated(const ArgumentRow& call, std::string& out) {
    bool first = true;
    for (std::size_t at = 1; at < call.size(); ++at) {
        if (call.is_null(at)) continue;
        if (!first) out += call.bytes(0);
        first = false;
        append_printed(call, at, out);
    }
    return {};
}

/// Returns one argument of format() as text, or nullopt for NULL.
std::optional<std::string> format_argument(const ArgumentRow& call, std::size_t at) {
    if (call.is_null(at)) return std::nullopt;
    std::string text;
    append_printed(call, at, text);
    return text;
}

Error bad_format(std::string message) {
    return Error(SqlState::kInvalidParameterValue, std::move(message));
}
Error too_few_arguments() {
    return bad_format("too few arguments for format()");
}

/// Evaluates one call of format(). A conversion has the form %[position$][-][width]type.
class FormatCall {
  public:
    explicit FormatCall(const ArgumentRow& call) : call_(call) {}

    Status run(std::string_view pattern, std::string& out) {
        for (std::size_t at = 0; at < pattern.size();) {
            if (pattern[at] != '%') {
                out += pattern[at++];
                continue;
            }
            if (++at >= pattern.size()) return unterminated();
            if (pattern[at] == '%') {
                out += pattern[at++];
                continue;
            }
            TRY(convert(pattern, at, out));
        }
        return {};
    }

  private:
    static Error unterminated() {
        return bad_format("unterminated format() type specifier")
            .hint("For a single \"%\" use \"%%\".");
    }
    static Result<std::optional<int>> number(std::string_view pattern, std::size_t& at) {
        if (at >= pattern.size() || pattern[at] < '0' || pattern[at] > '9')
            return std::optional<int>();
        std::int64_t value = 0;
        while (at < pattern.size() && pattern[at] >= '0' && pattern[at] <= '9') {
            value = value * 10 + (pattern[at++] - '0');
            if (value > 0x7FFFFFFF)
                return Error(SqlState::kNumericValueOutOfRange, "number is out of range");
        }
        if (at >= pattern.size()) return unterminated();
        return std::optional<int>(static_cast<int>(value));
    }
    Result<std::int32_t> star_width(std::string_view pattern, std::size_t& at) {
        ++at;
        std::optional<int> position = TRY(number(pattern, at));
        if (position) {
            if (at >= pattern.size() || pattern[at] != '$')
                return bad_format("width argument position must be ended by \"$\"");
            ++at;
            if (*position == 0)
                return bad_format("format specifies argument 0, but arguments are numbered from 1");
            next_ = static_cast<std::size_t>(*position);
        } else {
            ++next_;
        }
        if (next_ >= call_.size()) return too_few_arguments();
        std::optional<std::string> text = format_argument(call_, next_);
        return text ? static_cast<std::int32_t>(std::strtol(text->c_str(), nullptr, 10)) : 0;
    }
    Status convert(std::string_view pattern, std::size_t& at, std::string& out) {
        std::optional<int> position, leading = TRY(number(pattern, at));
        std::int32_t width = 0;
        bool left = false, has_width = false;
        if (leading && pattern[at] == '$') {
            position = leading;
            if (*position == 0)
                return bad_format("format specifies argument 0, but arguments are numbered from 1");
            ++at;
        } else if (leading) {
            width = *leading;
            has_width = true;
        }
        while (!has_width && at < pattern.size() && pattern[at] == '-') {
            left = true;
            ++at;
        }
        if (at >= pattern.size()) return unterminated();
        if (!has_width && pattern[at] == '*') {
            width = TRY(star_width(pattern, at));
        } else if (!has_width) {
            if (std::optional<int> digits = TRY(number(pattern, at))) width = *digits;
        }
        if (width == INT32_MIN)
            return Error(SqlState::kNumericValueOutOfRange, "number is out of range");
        if (width < 0) {
            left = true;
            width = -width;
        }
        if (at >= pattern.size()) return unterminated();
        char type = pattern[at];
        if (type != 's' && type != 'I' && type != 'L') {
            return Error(
                       bad_format(fmt::format("unrecognized format() type specifier \"{}\"", type)))
                .hint("For a single \"%\" use \"%%\".");
        }
        ++at;
        next_ = position ? static_cast<std::size_t>(*position) : next_ + 1;
        if (next_ >= call_.size()) return too_few_arguments();
        std::string text;
        TRY(render(type, format_argument(call_, next_), text));
        std::size_t have = count_characters(text);
        std::size_t missing =
            static_cast<std::size_t>(width) > have ? static_cast<std::size_t>(width) - have : 0;
        if (!left) out.append(missing, ' ');
        out += text;
        if (left) out.append(missing, ' ');
        return {};
    }
    Status render(char type, const std::optional<std::string>& value, std::string& text) const {
        if (!value) {
            if (type == 'I')
                return Error(SqlState::kNullValueNotAllowed,
                             "null values cannot be formatted as an SQL identifier");
            if (type == 'L') text = "NULL";
            return {};
        }
        if (type == 's')
            text = *value;
        else if (type == 'I')
            quote_identifier(*value, text, call_.context.format().quotes_all_names);
        else
            quote_literal(*value, text);
        return {};
    }

    const ArgumentRow& call_;
    std::size_t next_ = 0;
};

Status format_values(const ArgumentRow& call, std::string& out) {
    return FormatCall(call).run(call.bytes(0), out);
}

/// Applies the cast to text, which for some types differs from the output function ("true", "10.0.0.1/32").
Result<Vector> cast_to_text(EvalContext& context, const Vector& values, std::size_t count) {
    const Registry& registry = Registry::instance();
    const CastSpec* cast = registry.find_cast(values.type().oid, type_oid::kText);
    Vector texts({type_oid::kText}, count);
    if (cast && cast->method == CastMethod::kFunction) {
        TRY(call_function(*registry.scalar(cast->function), context, {&values, 1}, count, texts));
        return texts;
    }
    if (values.type().oid == type_oid::kText) return values;
    TRY(row_by_row<concat_all>(context, {&values, 1}, count, texts));
    detail::propagate_nulls({&values, 1}, count, texts);
    return texts;
}

/// Casts all arguments to text and calls the built-in function with the OID `of_texts`.
template <Oid of_texts>
Status over_texts(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                  Vector& out) {
    std::vector<Vector> texts;
    for (const Vector& argument : arguments)
        texts.push_back(TRY(cast_to_text(context, argument, count)));
    return call_function(*Registry::instance().scalar(of_texts), context, texts, count, out);
}
constexpr Oid kTextConcatenation = 1258, kQuoteLiteral = 1283, kQuoteNullable = 1289;

constexpr FunctionSpec kConcatFunctions[] = {
    on_null(
        format_dependent(function(3058, "concat(variadic \"any\") -> text", row_by_row<concat_all>,
                                  "Concatenates the text forms of all non-null arguments.",
                                  {"SELECT concat('abcde', 2, NULL, 22)", "abcde222"}))),
    on_null(format_dependent(function(
        3059, "concat_ws(text, variadic \"any\") -> text", row_by_row<concat_separated, 1>,
        "Concatenates the non-null arguments after the first, using the first as the separator.",
        {"SELECT concat_ws(',', 'abcde', 2, NULL, 22)", "abcde,2,22"}))),
    on_null(format_dependent(function(
        3539, "format(text, variadic \"any\") -> text", row_by_row<format_values, 1>,
        "Formats the arguments according to a format string with %s, %I and %L specifiers.",
        {"SELECT format('Hello %s, %1$s', 'World')", "Hello World, World"}))),
    on_null(format_dependent(function(3540, "format(text) -> text", row_by_row<format_values, 1>,
                                      "Evaluates a format string that takes no arguments.",
                                      {"SELECT format('100%%')", "100%"}))),
    format_dependent(
        internal(2003, "textanycat(text, anynonarray) -> text", over_texts<kTextConcatenation>)),
    format_dependent(
        internal(2004, "anytextcat(anynonarray, text) -> text", over_texts<kTextConcatenation>)),
    format_dependent(function(1285, "quote_literal(anyelement) -> text", over_texts<kQuoteLiteral>,
                              "Converts a value to text and quotes it as a SQL string literal.",
                              {"SELECT quote_literal(42.5)", "'42.5'"})),
    on_null(format_dependent(function(1290, "quote_nullable(anyelement) -> text",
                                      over_texts<kQuoteNullable>,
                                      "Converts a value to text and quotes it as a SQL string "
                                      "literal; returns the string NULL for null.",
                                      {"SELECT quote_nullable(NULL::int)", "NULL"}))),
};

}  // namespace

std::span<const FunctionSpec> concat_functions() {
    return kConcatFunctions;
}

}  // namespace aerolith
