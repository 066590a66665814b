#include "functions/text/collation_key.h"

#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/record/record.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Separates the sort key from the original string. It sorts before the letters of a sort key.
constexpr char kEndOfKey = '!';

KeyRule read_key_rule(std::string_view& text) {
    KeyRule rule;
    if (!text.starts_with('(')) {
        const std::string_view name = text.substr(0, text.find_first_of(",)"));
        text.remove_prefix(name.size());
        return {find_collation(name)};
    }
    while (!text.empty() && !text.starts_with(')')) {
        text.remove_prefix(1);
        rule.fields.push_back(read_key_rule(text));
    }
    if (!text.empty()) text.remove_prefix(1);
    return rule;
}

/// Maps an element or field. A user-defined operator class must receive the original strings.
Status map_member_strings(Oid type, std::string_view value, const KeyRule& rule,
                          const StringMapper& map, std::string& out) {
    if (!default_class_of(type)) return map_strings(type, value, rule, map, out);
    if (takes_collation_tag(type))
        append_with_collation_tag(type, value, rule.collation, out);
    else
        out += value;
    return {};
}

Status map_array_strings(std::string_view value, const KeyRule& rule, const StringMapper& map,
                         std::string& out) {
    const ArrayView array(value);
    if (array.element_info().physical != Physical::kBytes) {
        out += value;
        return {};
    }
    ArrayBuilder mapped(array.element_type());
    std::string element;
    for (ArrayView::Cursor at = array.elements(); at.next();) {
        if (at.is_null()) {
            mapped.add_null();
            continue;
        }
        element.clear();
        TRY(map_member_strings(array.element_type(), at.datum().as<std::string_view>(), rule, map,
                               element));
        mapped.add(Datum::of<std::string_view>(element));
        if (mapped.bytes() > kMaxArrayBytes) return array_too_large();
    }
    mapped.finish(array.dimensions(), out);
    return {};
}

Status map_record_strings(std::string_view value, const KeyRule& rule, const StringMapper& map,
                          std::string& out) {
    const std::vector<RecordField> fields = read_record(value);
    RecordBuilder mapped(fields.size());
    std::string bytes;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const RecordField& field = fields[i];
        const Physical physical = physical_of_type(field.type);
        Datum datum = field.value;
        if (!field.is_null && physical == Physical::kBytes) {
            bytes.clear();
            TRY(map_member_strings(field.type, datum.as<std::string_view>(),
                                   i < rule.fields.size() ? rule.fields[i] : rule, map, bytes));
            datum = Datum::of<std::string_view>(bytes);
        }
        const Value one =
            field.is_null ? Value::null({field.type}) : Value::from({field.type}, physical, datum);
        mapped.add(field.name, Vector::constant(one), 0);
    }
    out += mapped.bytes();
    return {};
}

Status append_key_letters(Oid type, std::string_view text, const Collation* collation,
                          std::string& out) {
    if (!collation || collation->locale.empty()) return {};
    std::string buffer;
    return append_sort_key(*collation, sorted_text(type, text, buffer), out);
}

}  // namespace

KeyRule KeyRule::parse(std::string_view text) {
    return read_key_rule(text);
}

std::string KeyRule::version() const {
    std::string all = collation ? collation_version(*collation) : "";
    for (const KeyRule& field : fields) all += field.version();
    return all;
}

bool is_case_insensitive_string(Oid type) {
    const TypeInfo* info = find_type(base_type({type}).oid);
    return info && info->oid >= kFirstUserOid && info->category == 'S' &&
           info->collation != kInvalidOid;
}

bool is_collatable_string(Oid type) {
    const Oid base = type < kFirstCatalogType ? type : base_type({type}).oid;
    return base == type_oid::kText || base == type_oid::kVarchar || base == type_oid::kBpchar ||
           base == type_oid::kName || (base >= kFirstUserOid && is_case_insensitive_string(base));
}

Status map_strings(Oid type, std::string_view value, const KeyRule& rule, const StringMapper& map,
                   std::string& out) {
    if (is_collatable_string(type)) return map(type, value, rule.collation, out);
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.oid == type_oid::kRecord || info.kind == 'c')
        return map_record_strings(value, rule, map, out);
    if (info.element != kInvalidOid && (info.is_array() || info.element == type_oid::kRecord))
        return map_array_strings(value, rule, map, out);
    out += value;
    return {};
}

std::string_view sorted_text(Oid type, std::string_view text, std::string& buffer) {
    if (type >= kFirstCatalogType) type = base_type({type}).oid;
    if (type == type_oid::kBpchar) return text.substr(0, text.find_last_not_of(' ') + 1);
    if (type < kFirstUserOid) return text;
    lower_text(text, buffer);
    return buffer;
}

Status append_comparison_key(Oid type, std::string_view text, const Collation* collation,
                             std::string& out) {
    if (collation && !collation->is_deterministic)
        return append_key_letters(type, text, collation, out);
    return append_reversible_key(type, text, collation, out);
}

Status append_reversible_key(Oid type, std::string_view text, const Collation* collation,
                             std::string& out) {
    TRY(append_key_letters(type, text, collation, out));
    (out += kEndOfKey) += text;
    return {};
}

Status append_hash_key(Oid type, std::string_view text, const Collation* collation,
                       std::string& out) {
    if (std::string buffer;
        collation && !collation->is_deterministic && !is_case_insensitive_string(type))
        return append_binary_sort_key(*collation, sorted_text(type, text, buffer), out);
    out += text;
    return {};
}

Status append_text_of_key(Oid, std::string_view key, const Collation*, std::string& out) {
    out += key.substr(key.find(kEndOfKey) + 1);
    return {};
}

}  // namespace aerolith
