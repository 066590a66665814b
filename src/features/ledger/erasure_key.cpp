#include "features/ledger/erasure_key.h"

#include "planner/bind/stored/key_rules.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string ledger_text_of(const Value& value) {
    std::string text;
    type_info(value.type().oid).print(value.datum(), ledger_format(), text);
    return text;
}

}  // namespace

Result<ErasureKey> ErasureKey::of(std::string_view text, const RelationDescriptor& table,
                                  const ColumnDescriptor& column, SessionContext& session) {
    ErasureKey key(text);
    key.type_ = {column.type.oid, base_type(column.type).typmod};
    key.collation_ = find_collation(column.collation);
    BindEnvironment environment = session.bind_environment();
    const KeyRules rules =
        TRY(bind_key_rules({column.number, nullptr, column.type}, table, environment));
    if (!rules.equality.empty()) key.rule_ = KeyRule::parse(rules.equality);
    Result<Value> value = parse_ledger_value(text, key.type_, session.format());
    if (value.ok())
        key.value_ = std::move(*value);
    else
        key.invalid_ = value.take_error();
    return key;
}

Result<bool> ErasureKey::matches(std::string_view fields, std::int16_t number) const {
    const std::vector<LedgerField> split = TRY(split_ledger_fields(fields));
    const auto field = std::ranges::find(split, number, &LedgerField::number);
    if (field == split.end()) return false;
    if (field->text == text_) return true;
    if (!value_) return false;
    const Result<Value> recorded = parse_ledger_value(field->text, type_, ledger_format());
    return recorded.ok() ? equals(*recorded) : false;
}

Status ErasureKey::check_valid() const {
    if (invalid_) return invalid_->clone();
    return {};
}

Result<bool> ErasureKey::equals(const Value& other) const {
    const Oid type = type_.oid;
    if (const Oid btree = default_class_of(type))
        return TRY(TRY(class_calls_for(type))
                       ->compare(btree, type, collation_, value_->datum(), other.datum())) == 0;
    if (const Oid hash = equality_class_of(type))
        return TRY(class_calls_for(type))->equals(hash, type, value_->datum(), other.datum());
    const auto compare = type_info(base_type(type_).oid).compare;
    // Such a type has no `=`, like json, or one that is not an identity: that of box compares areas.
    if (!compare) return ledger_text_of(*value_) == ledger_text_of(other);
    const Value left = TRY(comparison_key(*value_)), right = TRY(comparison_key(other));
    return compare(left.datum(), right.datum()) == 0;
}

Result<Value> ErasureKey::comparison_key(const Value& value) const {
    if (!rule_) return value;
    std::string key;
    TRY(map_strings(type_.oid, value.as<std::string_view>(), *rule_, append_comparison_key, key));
    return Value::of<std::string_view>(type_, key);
}

}  // namespace aerolith
