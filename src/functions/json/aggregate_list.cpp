#include <unordered_set>

#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/families.h"
#include "functions/json/json_text_iterator.h"
#include "functions/json/returning.h"
#include "functions/json/to_json.h"

// json_agg, json_object_agg and their variants accumulate JSON text and add the enclosing brackets at the end.
namespace aerolith {
namespace json_aggregate {

enum Form : unsigned {
    kArray = 0,
    kObject = 1,
    kStrict = 2,   // null values are omitted
    kUnique = 4,   // keys must be unique
    kSqlJson = 8,  // kStrict and kUnique are passed as leading arguments
};

struct State {
    ArenaStringBuffer parts;
    ArenaStringBuffer keys;  // as JSON strings; only if keys must be unique
    bool has_null_key = false;
};

Status add(unsigned form, EvalContext& context, std::span<const Vector> arguments, std::size_t row,
           State& state, Arena& arena) {
    auto says = [&](Form flag, std::size_t at) {
        return form & kSqlJson ? arguments[at].at(row).as<bool>() : (form & flag) != 0;
    };
    const Vector& values = arguments.back();
    std::string text = state.parts.size ? ", " : "";
    state.parts.any = true;
    if (form & kObject) {
        const Vector& keys = arguments[arguments.size() - 2];
        state.has_null_key |= keys.is_null(row);
        if (state.has_null_key) return {};
        std::string key;
        append_json_string(TRY(object_key_of(context.format(), keys, row)), key);
        if (says(kUnique, 1)) TRY(state.keys.append(state.keys.size ? ',' + key : key, arena));
        (text += key) += " : ";
    } else if (state.parts.size && !values.is_null(row) && has_parts(values.type().oid)) {
        text += "\n ";
    }
    if (values.is_null(row) && says(kStrict, 0)) return {};
    TRY(json_text_of(context.format(), values, row, text));
    return state.parts.append(text, arena);
}

Status close(unsigned form, EvalContext& context, const State& state, Vector& out,
             std::size_t row) {
    if (!state.parts.any) {
        out.set_null(row);
        return {};
    }
    if (state.has_null_key) {
        if (out.type().oid == type_oid::kJsonb)
            return Error(SqlState::kInvalidParameterValue, "field name must not be null");
        return Error(SqlState::kNullValueNotAllowed, "null value not allowed for object key");
    }
    const std::string keys =
        fmt::format("[{}]", std::string_view(state.keys.text, state.keys.size));
    std::unordered_set<std::string_view> seen;
    for (JsonTextIterator key(keys); key.next();)
        if (!seen.insert(key.value()).second)
            return duplicate_json_key(json_string_text(key.value()), out.type().oid);
    std::string text = form & kObject ? "{ " : "[";
    text.append(state.parts.text, state.parts.size) += form & kObject ? " }" : "]";
    return return_json(text, context, out, row);
}

template <unsigned form>
Status update(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
              std::byte* const* states, Arena& arena) {
    for (std::size_t row = 0; row < count; ++row)
        TRY(add(form, context, arguments, row, state_in<State>(states[row]), arena));
    return {};
}
template <unsigned form>
Status finish(EvalContext& context, const std::byte* state, Vector& out, std::size_t row) {
    return close(form, context, state_in<State>(state), out, row);
}

/// There is no combine function, because the output must keep the order of the input rows.
template <unsigned form>
constexpr AggregateSpec gathering(Oid oid, std::string_view signature,
                                  FunctionSpec::Example example = {}) {
    return non_strict_aggregate(
        aggregate(oid, signature, sequential_code<State>(update<form>, finish<form>),
                  form & kObject ? "Collects the input keys and values into a JSON object."
                                 : "Collects the input values into a JSON array.",
                  example));
}

constexpr AggregateSpec kAll[] = {
    gathering<kArray>(3175, "json_agg(anyelement) -> json",
                      {"SELECT json_agg(x) FROM (VALUES (1), (2)) t(x)", "[1, 2]"}),
    gathering<kArray>(3267, "jsonb_agg(anyelement) -> jsonb",
                      {"SELECT jsonb_agg(x) FROM (VALUES (1), (2)) t(x)", "[1, 2]"}),
    gathering<kArray | kStrict>(6276, "json_agg_strict(anyelement) -> json"),
    gathering<kArray | kStrict>(6284, "jsonb_agg_strict(anyelement) -> jsonb"),
    gathering<kObject>(
        3197, "json_object_agg(\"any\", \"any\") -> json",
        {"SELECT json_object_agg(x, x) FROM (VALUES (1), (2)) t(x)", "{ \"1\" : 1, \"2\" : 2 }"}),
    gathering<kObject>(
        3270, "jsonb_object_agg(\"any\", \"any\") -> jsonb",
        {"SELECT jsonb_object_agg(x, x) FROM (VALUES (1), (2)) t(x)", "{\"1\": 1, \"2\": 2}"}),
    gathering<kObject | kStrict>(6280, "json_object_agg_strict(\"any\", \"any\") -> json"),
    gathering<kObject | kStrict>(6288, "jsonb_object_agg_strict(\"any\", \"any\") -> jsonb"),
    gathering<kObject | kUnique>(6281, "json_object_agg_unique(\"any\", \"any\") -> json"),
    gathering<kObject | kUnique>(6289, "jsonb_object_agg_unique(\"any\", \"any\") -> jsonb"),
    gathering<kObject | kUnique | kStrict>(
        6282, "json_object_agg_unique_strict(\"any\", \"any\") -> json"),
    gathering<kObject | kUnique | kStrict>(
        6290, "jsonb_object_agg_unique_strict(\"any\", \"any\") -> jsonb"),
    gathering<kObject | kSqlJson>(
        15220, "aerolith.json_objectagg(boolean, boolean, \"any\", \"any\") -> json"),
    gathering<kArray | kSqlJson>(15221, "aerolith.json_arrayagg(boolean, \"any\") -> json"),
};

}  // namespace json_aggregate

std::span<const AggregateSpec> json_aggregates() {
    return json_aggregate::kAll;
}

}  // namespace aerolith
