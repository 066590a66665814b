#include "copy/parquet/field_reader.h"

#include "common/stop_point.h"
#include "functions/json/populate.h"
#include "functions/json/to_json.h"
#include "types/array/array.h"
#include "types/text/utf8.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith::parquet {

bool is_read_unchanged(const Field& leaf, Type type) {
    const Oid oid = type.oid == type_oid::kVarchar ? type_oid::kText : type.oid;
    return leaf.is_leaf() && oid == leaf.type.oid &&
           (type.typmod < 0 || type.typmod == leaf.type.typmod);
}

Status check_attributes(const Field& field, Type type) {
    if (field.is_leaf() || field.is_map()) return {};
    const TypeInfo& info = type_info(base_type(type).oid);
    if (const Field* element = field.list_parts().second) return check_attributes(*element, type);
    if (info.is_array()) return check_attributes(field, {info.element});
    if (info.kind != 'c') return {};
    for (const RowTypeField& attribute : row_type_fields(info)) {
        stop_point();
        const auto child = std::ranges::find(field.children, attribute.name, &Field::name);
        if (child == field.children.end())
            return error(SqlState::kUndefinedColumn,
                         "attribute \"{}\" of type {} is not in Parquet field \"{}\"",
                         attribute.name, format_type({info.oid}), field.name)
                .hint(
                    "Attributes are matched by their exact names. Read the field as jsonb to see "
                    "them.");
        TRY(check_attributes(*child, attribute.type));
    }
    return {};
}

FieldReader::FieldReader(const Field& field, std::vector<ColumnReader> columns, Type type,
                         const FormatSettings& format)
    : field_(field),
      columns_(std::move(columns)),
      type_(type),
      format_(format),
      exact_format_(exact_format(format)) {
    if (is_plain()) columns_[0].read_as_vectors();
}

Result<Vector> FieldReader::read(std::size_t count) {
    if (is_plain()) return columns_[0].take_rows(count, type_);
    Vector out(type_);
    for (std::size_t row = 0; row < count; ++row) out.set_value(row, TRY(read_value()));
    return out;
}

Status FieldReader::finish() {
    for (ColumnReader& column : columns_)
        if (TRY(column.has_entry()))
            return corrupt(fmt::format("field \"{}\" has too many values", field_.name));
    return {};
}

Result<ColumnReader*> FieldReader::column_of(const Field& field) {
    ColumnReader& column = columns_[field.first_column - field_.first_column];
    if (TRY(column.has_entry())) return &column;
    return corrupt(fmt::format("field \"{}\" has too few values", field.name));
}

Result<bool> FieldReader::is_present(const Field& field) {
    if (TRY(column_of(field))->definition() >= field.definition) return true;
    for (std::size_t i = field.first_column; i < field.end_column; ++i) {
        ColumnReader& column = columns_[i - field_.first_column];
        if (!TRY(column.has_entry()) || column.take())
            return corrupt(fmt::format("the columns of field \"{}\" do not match", field.name));
    }
    return false;
}

Status FieldReader::for_each_occurrence(const Field& repeated,
                                        const std::function<Status()>& each) {
    if (!TRY(is_present(repeated))) return {};
    ColumnReader& first = *TRY(column_of(repeated));
    do {
        stop_point();
        TRY(each());
    } while (TRY(first.has_entry()) && first.repetition() == repeated.repetition);
    return {};
}

Result<Value> FieldReader::read_scalar(const Field& leaf, Type type) {
    const Datum* const value = TRY(column_of(leaf))->take();
    if (!value) return Value::null(type);
    if (is_read_unchanged(leaf, type)) return Value::from(type, physical_of_type(type.oid), *value);
    if (leaf.type.oid == type_oid::kInt4 && type.oid == type_oid::kInt8)
        return Value::int8(value->as<std::int32_t>());
    // Older writers do not annotate strings.
    if (leaf.type.oid == type_oid::kBytea && base_type(type).oid != type_oid::kBytea) {
        TRY(check_utf8(value->as<std::string_view>()));
        return parse_typed(value->as<std::string_view>(), type, format_);
    }
    if (leaf.type.oid != type_oid::kJson || !has_parts(base_type(type).oid))
        return parse_typed(printed_text(leaf.type.oid, *value, exact_format_), type, format_);
    return populate(TRY(AnyJson::of(type_oid::kJson, value->as<std::string_view>())), type,
                    format_);
}

Result<Value> FieldReader::read_array(const Field& repeated, const Field& element) {
    if (&repeated != &field_ && !TRY(is_present(field_))) return Value::null(type_);
    const Type array_type = base_type(type_),
               element_type{type_info(array_type.oid).element, array_type.typmod};
    ArrayBuilder array(element_type.oid);
    TRY(for_each_occurrence(repeated, [&]() -> Status {
        array.add_value(TRY(read_scalar(element, element_type)));
        return array.bytes() > kMaxArrayBytes ? array_too_large() : Status();
    }));
    return array.to_value(type_);
}

Result<JsonTree> FieldReader::read_json(const Field& field) {
    if (!field.is_repeated)
        return TRY(is_present(field)) ? read_occurrence(field) : JsonTree::null();
    JsonTree list = JsonTree::array();
    TRY(for_each_occurrence(field, [&]() -> Status {
        list.items.push_back(TRY(read_occurrence(field)));
        return {};
    }));
    return list;
}

Result<JsonTree> FieldReader::read_occurrence(const Field& field) {
    if (field.is_leaf()) {
        const Datum* const value = TRY(column_of(field))->take();
        return value ? tree_of_datum(exact_format_, field.type.oid, *value) : JsonTree::null();
    }
    if (const auto [repeated, element] = field.list_parts(); repeated) {
        JsonTree list = TRY(read_json(*repeated));
        if (element != repeated)
            for (JsonTree& item : list.items)
                if (item.members.size() == 1) item = JsonTree(std::move(item.members[0].second));
        return list;
    }
    JsonTree object = JsonTree::object();
    if (!field.is_map()) {
        for (const Field& child : field.children)
            object.members.emplace_back(child.name, TRY(read_json(child)));
        return object;
    }
    const Field& entry = field.children[0];
    TRY(for_each_occurrence(entry, [&]() -> Status {
        const Value key = TRY(read_scalar(entry.children[0], {type_oid::kText}));
        if (key.is_null()) return corrupt(fmt::format("map \"{}\" has a null key", field.name));
        object.members.emplace_back(std::string(key.as<std::string_view>()),
                                    TRY(read_json(entry.children[1])));
        return {};
    }));
    return object;
}

Result<Value> FieldReader::read_value() {
    if (field_.is_leaf() && !field_.is_repeated) return read_scalar(field_, type_);
    const auto [repeated, element] =
        field_.is_repeated ? std::pair(&field_, &field_) : field_.list_parts();
    if (element && element->is_leaf() && type_info(base_type(type_).oid).is_array())
        return read_array(*repeated, *element);
    std::string jsonb;
    encode_jsonb(TRY(read_json(field_)), jsonb);
    return populate(JsonbView(jsonb), type_, format_);
}

}  // namespace aerolith::parquet
