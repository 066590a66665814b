#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/json/populate.h"
#include "functions/json/returning.h"
#include "functions/json/to_json.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/json/json_tape.h"
#include "types/text/unicode_text.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

// The internal functions into which the parser rewrites the SQL/JSON constructors and IS JSON.
namespace aerolith {
namespace {

using Bytes = std::string_view;

/// JSON_OBJECT. The arguments are ABSENT ON NULL, WITH UNIQUE KEYS, then alternating keys and values.
Status make_object(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    constexpr std::size_t kFirst = 2;
    for (std::size_t row = 0; row < count; ++row) {
        bool absent = arguments[0].at(row).as<bool>(), unique = arguments[1].at(row).as<bool>();
        std::string text = "{";
        std::vector<std::string> keys;
        for (std::size_t at = kFirst; at + 1 < arguments.size(); at += 2) {
            if (arguments[at].is_null(row)) {
                return Error(SqlState::kNullValueNotAllowed,
                             "null value not allowed for object key");
            }
            std::string key = TRY(object_key_of(context.format(), arguments[at], row));
            if (unique) {
                if (std::ranges::find(keys, key) != keys.end())
                    return duplicate_json_key(key, out.type().oid);
                keys.push_back(key);
            }
            if (absent && arguments[at + 1].is_null(row)) continue;
            if (text.size() > 1) text += ", ";
            append_json_string(key, text);
            text += " : ";
            TRY(json_text_of(context.format(), arguments[at + 1], row, text));
        }
        TRY(return_json(text += '}', context, out, row));
    }
    return {};
}

/// JSON_ARRAY. The arguments are ABSENT ON NULL, then the elements.
Status make_array(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                  Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        bool absent = arguments[0].at(row).as<bool>();
        std::string text = "[";
        for (const Vector& argument : arguments.subspan(1)) {
            if (absent && argument.is_null(row)) continue;
            if (text.size() > 1) text += ", ";
            TRY(json_text_of(context.format(), argument, row, text));
        }
        TRY(return_json(text += ']', context, out, row));
    }
    return {};
}

Status make_scalar(const ArgumentRow& call, std::string& out) {
    return json_text_of(call.context.format(), call.vectors[0], call.row, out);
}

/// Returns the JSON text held by a string, bytea, json or jsonb value.
Result<std::string> json_text_in(EvalContext& context, const Vector& vector, std::size_t row) {
    if (vector.type().oid == type_oid::kBytea) {
        TRY(check_utf8(vector.at(row).as<Bytes>()));
        return text_of_unicode(std::string(vector.at(row).as<Bytes>()));
    }
    return printed_text(vector.type().oid, vector.at(row), context.format());
}

Status check_json_text(Bytes text, bool unique) {
    if (!unique) return check_json(text);
    JsonTape tape;
    TRY(read_json_tape(text, JsonNumbers::kAsWritten, tape));
    return has_duplicate_keys(tape) ? duplicate_json_key({}, type_oid::kJsonb) : Status();
}

/// JSON(), JSON_SERIALIZE and FORMAT JSON. The arguments are the text and, optionally, WITH UNIQUE KEYS.
Status read_json(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                 Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const std::string text = TRY(json_text_in(context, arguments[0], row));
        TRY(check_json_text(text, arguments.size() > 1 && arguments[1].at(row).as<bool>()));
        TRY(return_json(text, context, out, row));
    }
    return {};
}

/// IS JSON. The arguments are the value, the required kind and WITH UNIQUE KEYS.
Status is_json(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
               Vector& out) {
    bool* answers = out.data<bool>();
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const std::string text = TRY(json_text_in(context, arguments[0], row));
        Bytes wanted = arguments[1].at(row).as<Bytes>();
        bool unique = arguments[2].at(row).as<bool>();
        answers[row] = false;
        if (Status valid = check_json_text(text, unique); !valid.ok()) {
            if (is_conversion_error(valid.error())) continue;
            return valid;
        }
        char first = text[text.find_first_not_of(" \t\r\n")];
        answers[row] = wanted == "value" || (wanted == "object" && first == '{') ||
                       (wanted == "array" && first == '[') ||
                       (wanted == "scalar" && first != '{' && first != '[');
    }
    return {};
}

constexpr FunctionSpec kSqlJsonFunctions[] = {
    on_null(format_dependent(
        internal(15210, "aerolith.json_object(boolean, boolean) -> json", make_object))),
    on_null(format_dependent(internal(
        15211, "aerolith.json_object(boolean, boolean, variadic \"any\") -> json", make_object))),
    on_null(format_dependent(internal(15212, "aerolith.json_array(boolean) -> json", make_array))),
    on_null(format_dependent(
        internal(15213, "aerolith.json_array(boolean, variadic \"any\") -> json", make_array))),
    on_null(format_dependent(
        internal(15214, "aerolith.json_scalar(\"any\") -> json", row_by_row<make_scalar, 1>))),
    on_null(internal(15215, "aerolith.json_serialize(\"any\") -> text", read_json)),
    on_null(internal(15216, "aerolith.json(\"any\", boolean) -> json", read_json)),
    on_null(internal(15217, "aerolith.json_text(\"any\") -> json", read_json)),
    on_null(internal(15218, "aerolith.is_json(\"any\", text, boolean) -> boolean", is_json)),
};

}  // namespace

std::span<const FunctionSpec> sql_json_functions() {
    return kSqlJsonFunctions;
}

}  // namespace aerolith
