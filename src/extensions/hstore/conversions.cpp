#include "extensions/hstore/hstore.h"
#include "functions/json/populate.h"
#include "functions/set/value_rows.h"
#include "types/array/array.h"
#include "types/record/record.h"

namespace aerolith::hstore {
namespace {

Error wrong_shape(std::string message = "wrong number of array subscripts") {
    return Error(SqlState::kArraySubscriptError, std::move(message));
}

Result<Value> from_pair(EvalContext&, std::span<const Value> arguments) {
    if (arguments[0].is_null()) return Value();
    Pairs pairs;
    pairs.add(arguments[0].as<std::string_view>(), nullable_bytes(arguments[1]));
    return pairs.value();
}

Result<Value> from_arrays(EvalContext&, std::span<const Value> arguments) {
    const NullableBytes key_array = nullable_bytes(arguments[0]),
                        value_array = nullable_bytes(arguments[1]);
    if (!key_array) return Value();
    const ArrayView key_shape(*key_array), value_shape(value_array.value_or(*key_array));
    if (key_shape.dimension_count() > 1 || value_shape.dimension_count() > 1) return wrong_shape();
    if (key_shape.dimensions() != value_shape.dimensions())
        return wrong_shape("arrays must have same bounds");
    const auto keys = byte_elements(*key_array);
    const auto values =
        value_array ? byte_elements(*value_array) : std::vector<NullableBytes>(keys.size());
    Pairs pairs;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (!keys[i]) return null_key();
        pairs.add(*keys[i], values[i]);
    }
    return pairs.value();
}

Status from_array(std::string_view array, std::string& out) {
    const ArrayView shape(array);
    if (shape.dimension_count() > 2) return wrong_shape();
    if (shape.dimension_count() == 2 && shape.dimension(1).size != 2)
        return wrong_shape("array must have two columns");
    if (shape.size() % 2 != 0) return wrong_shape("array must have even number of elements");
    const auto items = byte_elements(array);
    Pairs pairs;
    for (std::size_t i = 0; i < items.size(); i += 2) {
        if (!items[i]) return null_key();
        pairs.add(*items[i], items[i + 1]);
    }
    pairs.finish(out);
    return {};
}

/// Returns the names and values of the fields. All fields of a NULL row are NULL.
std::vector<std::pair<std::string_view, Value>> fields_of(const Value& row) {
    std::vector<std::pair<std::string_view, Value>> fields;
    const std::vector<RowTypeField>& declared =
        row_type_fields(type_info(base_type(row.type()).oid));
    if (row.is_null()) {
        for (const RowTypeField& field : declared)
            fields.emplace_back(field.name, Value::null(field.type));
        return fields;
    }
    for (const RecordField& field : read_record(row.as<std::string_view>(), row.type().oid)) {
        Type type{field.type};
        if (const std::size_t at = fields.size();
            at < declared.size() && (field.is_null || declared[at].type.oid == field.type))
            type = declared[at].type;
        fields.emplace_back(field.name, nullable_value(type, field.is_null, field.value));
    }
    return fields;
}

Result<Value> from_record(EvalContext& context, std::span<const Value> arguments) {
    Pairs pairs;
    for (const auto& [name, value] : fields_of(arguments[0]))
        pairs.add(name, printed_value(value, context));
    return pairs.value();
}

Result<Value> populate_record(EvalContext& context, std::span<const Value> arguments) {
    const Value& row = arguments[0];
    const TypeInfo& type = type_info(base_type(row.type()).oid);
    if (type.kind != 'c' && type.oid != type_oid::kRecord)
        return Error(SqlState::kDatatypeMismatch, "first argument must be a rowtype");
    const NullableBytes pairs = nullable_bytes(arguments[1]);
    if (!pairs) return row;
    if (row.is_null() && type.kind != 'c')
        return Error(SqlState::kWrongObjectType, "record type has not been registered");
    auto fields = fields_of(row);
    RecordBuilder record(fields.size());
    for (auto& [name, value] : fields) {
        if (has_key(*pairs, name))
            value = TRY(parsed_value(fetch(*pairs, name), value.type(), context));
        record.add(name, Vector::constant(value), 0);
    }
    Value result = Value::of(row.type(), record.bytes());
    TRY(check_domains(result, context));
    return result;
}

Value text_or_null(NullableBytes text) {
    return text ? Value::text(*text) : Value::null({type_oid::kText});
}

enum class Listed : std::uint8_t { kKeys, kValues, kBoth, kMatrix };

PendingRows rows_of(std::string_view pairs, Listed listed) {
    PendingRows rows;
    for (const auto& [key, value] : pairs_of(pairs)) {
        std::vector<Value>& row = rows.emplace_back();
        if (listed != Listed::kValues) row.push_back(Value::text(key));
        if (listed != Listed::kKeys) row.push_back(text_or_null(value));
    }
    return rows;
}

template <Listed listed>
void to_array(std::string_view pairs, std::string& out) {
    ArrayBuilder array(type_oid::kText);
    for (const std::vector<Value>& row : rows_of(pairs, listed))
        for (const Value& value : row) array.add_value(value);
    if (listed == Listed::kMatrix && array.size() > 0)
        array.finish({{static_cast<std::int32_t>(array.size() / 2)}, {2}}, out);
    else
        array.finish(out);
}

template <Listed listed>
Result<std::unique_ptr<SetSource>> to_rows(EvalContext&, std::span<const Value> arguments) {
    return listed_rows(rows_of(arguments[0].as<std::string_view>(), listed), {"key", "value"});
}

void fetch_array(std::string_view pairs, std::string_view keys, std::string& out) {
    ArrayBuilder array(type_oid::kText);
    for (const NullableBytes& key : byte_elements(keys))
        array.add_value(text_or_null(key ? fetch(pairs, *key) : key));
    array.finish(ArrayView(keys).dimensions(), out);
}

std::string_view to_jsonb(std::string_view pairs) {
    return pairs;
}

void to_json(std::string_view pairs, std::string& out) {
    print_jsonb(JsonbView(pairs), out);
}

bool is_json_number(std::string_view text) {
    std::string unused;
    return text.find_first_not_of("0123456789+-.eE") == text.npos &&
           type_info(type_oid::kJson).parse(text, -1, {}, unused).ok();
}

void to_loose_json(std::string_view pairs, std::string& out) {
    out += '{';
    for (const auto& [key, value] : pairs_of(pairs)) {
        if (!out.ends_with('{')) out += ", ";
        append_json_string(key, out);
        out += ": ";
        if (value == "t" || value == "f")
            out += value == "t" ? "true" : "false";
        else if (!value || is_json_number(*value))
            out += value.value_or("null");
        else
            append_json_string(*value, out);
    }
    out += '}';
}

Status to_loose_jsonb(std::string_view pairs, std::string& out) {
    std::string text;
    to_loose_json(pairs, text);
    return parse_jsonb(text, out);
}

}  // namespace

std::vector<NativeFunction> conversions() {
    constexpr unsigned kOnNull = NativeFunction::kCalledOnNull,
                       kOfRecords = kOnNull | NativeFunction::kUsesSession;
    return {
        {"hstore(text, text) -> hstore", by_row<from_pair, Nulls::kCalled>, {}, kOnNull},
        {"tconvert(text, text) -> hstore", by_row<from_pair, Nulls::kCalled>, {}, kOnNull},
        {"hstore(text[], text[]) -> hstore", by_row<from_arrays, Nulls::kCalled>, {}, kOnNull},
        {"hstore(text[]) -> hstore", vectorise<from_array>},
        {"hstore(record) -> hstore", by_row<from_record, Nulls::kCalled>, {}, kOfRecords},
        {"populate_record(anyelement, hstore) -> anyelement",
         by_row<populate_record, Nulls::kCalled>,
         {{"#="}},
         kOfRecords},
        {"slice_array(hstore, text[]) -> text[]", vectorise<fetch_array>, {{"->"}}},
        {"akeys(hstore) -> text[]", vectorise<to_array<Listed::kKeys>>},
        {"avals(hstore) -> text[]", vectorise<to_array<Listed::kValues>>},
        {"hstore_to_array(hstore) -> text[]", vectorise<to_array<Listed::kBoth>>, {{"%%"}}},
        {"hstore_to_matrix(hstore) -> text[]", vectorise<to_array<Listed::kMatrix>>, {{"%#"}}},
        set_function("skeys(hstore) -> setof text", to_rows<Listed::kKeys>),
        set_function("svals(hstore) -> setof text", to_rows<Listed::kValues>),
        set_function("each(hs hstore, OUT key text, OUT value text) -> setof record",
                     to_rows<Listed::kBoth>),
        {"hstore_to_json(hstore) -> json", vectorise<to_json>},
        {"hstore_to_jsonb(hstore) -> jsonb", vectorise<to_jsonb>},
        {"hstore_to_json_loose(hstore) -> json", vectorise<to_loose_json>},
        {"hstore_to_jsonb_loose(hstore) -> jsonb", vectorise<to_loose_jsonb>},
    };
}

}  // namespace aerolith::hstore
