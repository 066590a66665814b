#include "functions/json/populate.h"

#include "functions/json/json_text_iterator.h"
#include "types/array/array.h"
#include "types/record/record.h"

namespace aerolith {
namespace {

/// `base` provides the previous value and the target type. `key` is the member's name, for error messages.
Result<Value> populate_member(AnyJson json, const Value& base, std::string_view key,
                              const FormatSettings& settings);

class ArrayPopulation {
  public:
    ArrayPopulation(Type element, std::string_view key, const FormatSettings& settings)
        : element_(Value::null(element)), key_(key), settings_(settings), array_(element.oid) {}

    /// The first element at each level determines the number and the lengths of the dimensions.
    Result<std::string> of(AnyJson json) {
        for (AnyJson first = json; first.kind() == JsonKind::kArray;) {
            if (dimensions_.size() == kMaxArrayDimensions)
                return error(SqlState::kProgramLimitExceeded,
                             "number of array dimensions ({}) exceeds the maximum allowed ({})",
                             kMaxArrayDimensions + 1, kMaxArrayDimensions);
            const std::vector<AnyJson> elements = first.elements();
            dimensions_.push_back({static_cast<std::int32_t>(elements.size())});
            if (elements.empty()) break;
            first = elements.front();
        }
        TRY(add(json, 0, ""));
        if (array_.size() == 0) dimensions_.clear();
        std::string bytes;
        array_.finish(dimensions_, bytes);
        return bytes;
    }

  private:
    Status add(AnyJson json, std::size_t depth, const std::string& place) {
        if (json.kind() != JsonKind::kArray) return no_array(place);
        std::int32_t count = 0;
        for (AnyJson element : json.elements()) {
            if (depth + 1 < dimensions_.size())
                TRY(add(element, depth + 1, fmt::format("{}[{}]", place, count)));
            else
                array_.add_value(TRY(populate_member(element, element_, {}, settings_)));
            ++count;
        }
        if (count == dimensions_[depth].size) return {};
        return Error(SqlState::kInvalidTextRepresentation, "malformed JSON array")
            .detail("Multidimensional arrays must have sub-arrays with matching dimensions.");
    }
    Error no_array(const std::string& place) const {
        Error failure(SqlState::kInvalidTextRepresentation, "expected JSON array");
        if (place.empty() && key_.empty()) return failure;
        return std::move(failure).hint(
            fmt::format("See the {}{}.", place.empty() ? "value" : "array element " + place,
                        key_.empty() ? "" : fmt::format(" of key \"{}\"", key_)));
    }

    const Value element_;
    std::string_view key_;
    const FormatSettings& settings_;
    ArrayBuilder array_;
    std::vector<ArrayDimension> dimensions_;
};

Result<Value> populate_member(AnyJson json, const Value& base, std::string_view key,
                              const FormatSettings& settings) {
    const Type type = base.type(), stored = base_type(type);
    if (json.kind() == JsonKind::kNull) return Value::null(type);
    if (stored.oid == type_oid::kJsonb && json.is_jsonb()) return Value::of(type, json.bytes());
    if (stored.oid == type_oid::kJson || stored.oid == type_oid::kJsonb)
        return value_of_text(json.json_text(), type, settings);
    const TypeInfo& info = type_info(stored.oid);
    if (json.kind() != JsonKind::kString && info.kind == 'c')
        return populate_row(json, row_type_fields(info), base, settings);
    if (json.kind() == JsonKind::kString || info.category != 'A')
        return value_of_text(json.text(), type, settings);
    ArrayPopulation array({info.element, stored.typmod}, key, settings);
    return Value::of<std::string_view>(type, TRY(array.of(json)));
}

}  // namespace

Result<AnyJson> AnyJson::of(Oid type, std::string_view bytes) {
    if (type == type_oid::kJsonb) return AnyJson(JsonbView(bytes));
    TRY(check_json_strings(bytes));
    return AnyJson(trimmed_json(bytes));
}

JsonKind AnyJson::kind() const {
    return is_text_ ? kind_of_json(bytes_) : JsonbView(bytes_).kind();
}

std::string AnyJson::json_text() const {
    if (is_text_) return std::string(bytes_);
    std::string text;
    print_jsonb(JsonbView(bytes_), text);
    return text;
}

std::string AnyJson::text() const {
    if (kind() != JsonKind::kString) return json_text();
    return is_text_ ? json_string_text(bytes_) : std::string(JsonbView(bytes_).text());
}

std::vector<AnyJson> AnyJson::elements() const {
    std::vector<AnyJson> all;
    if (is_text_) {
        for (JsonTextIterator parts(bytes_); parts.next();) all.push_back(AnyJson(parts.value()));
        return all;
    }
    const JsonbView array(bytes_);
    for (std::size_t at = 0; at < array.size(); ++at) all.push_back(array.item(at));
    return all;
}

std::vector<std::optional<AnyJson>> AnyJson::members(std::span<const RowTypeField> fields) const {
    std::vector<std::optional<AnyJson>> found(fields.size());
    if (!is_text_) {
        for (std::size_t i = 0; i < fields.size(); ++i)
            found[i] = JsonbView(bytes_).find(fields[i].name);
        return found;
    }
    for (JsonTextIterator parts(bytes_); parts.next();) {
        const std::string key = parts.key();
        for (std::size_t i = 0; i < fields.size(); ++i)
            if (fields[i].name == key) found[i] = AnyJson(parts.value());
    }
    return found;
}

Result<Value> value_of_text(std::string_view text, Type type, const FormatSettings& settings) {
    Value value = TRY(parse_typed(text, base_type(type), settings));
    value.set_type(type);
    return value;
}

Result<Value> populate(AnyJson json, Type type, const FormatSettings& settings) {
    return populate_member(json, Value::null(type), {}, settings);
}

Result<std::vector<Value>> populate_fields(AnyJson object, std::span<const RowTypeField> fields,
                                           const Value& base, const FormatSettings& settings) {
    if (object.kind() != JsonKind::kObject)
        return error(SqlState::kInvalidParameterValue, "cannot call populate_composite on {}",
                     object.kind() == JsonKind::kArray ? "an array" : "a scalar");
    std::vector<RecordField> before;
    if (!base.is_null()) before = read_record(base.as<std::string_view>());
    before.resize(fields.size());
    const std::vector<std::optional<AnyJson>> members = object.members(fields);
    std::vector<Value> values;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const Type type = fields[i].type;
        TRY(check_field_type(before[i], type.oid, i));
        Value value = nullable_value(type, before[i].is_null, before[i].value);
        if (members[i]) value = TRY(populate_member(*members[i], value, fields[i].name, settings));
        values.push_back(std::move(value));
    }
    return values;
}

Result<Value> populate_row(AnyJson object, std::span<const RowTypeField> fields, const Value& base,
                           const FormatSettings& settings) {
    const std::vector<Value> values = TRY(populate_fields(object, fields, base, settings));
    RecordBuilder row(fields.size());
    for (std::size_t i = 0; i < fields.size(); ++i)
        row.add(fields[i].name, Vector::constant(values[i]), 0);
    return Value::of(base.type(), row.bytes());
}

Status check_domains(const Value& value, EvalContext& context) {
    const Oid type = value.type().oid;
    if (type < kFirstCatalogType || type_info(type).kind == 'e') return {};
    return context.check_domain(type, Vector::constant(value), 1);
}

bool is_conversion_error(const Error& error) {
    const std::string code(sqlstate_code(error.state()));
    return code.starts_with("22") || code.starts_with("23") || code.starts_with("42");
}

}  // namespace aerolith
