// The typed constants of a stored tree.
#include "catalog/value_bytes.h"
#include "planner/bind/context/symbols.h"
#include "types/array/array.h"
#include "types/full_text/languages.h"
#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string constant_key(std::string_view literal, Type type) {
    return fmt::format("{},{},{}", type.oid, type.typmod, literal);
}

/// Returns whether a value of the type is the OID of an object that a definition can depend on.
bool names_an_object(Oid type) {
    using namespace type_oid;
    constexpr Oid kRegoperator = 2204;
    constexpr Oid kTypes[] = {kRegclass, kRegtype,     kRegproc,        kRegprocedure,
                              kRegoper,  kRegoperator, fts::kRegconfig, fts::kRegdictionary};
    return std::ranges::count(kTypes, type) > 0;
}

}  // namespace

Result<std::optional<Value>> Symbols::find_constant(std::string_view literal, Type type) const {
    if (!is_active()) return std::optional<Value>();
    const auto found = state_.tree->constants.find(constant_key(literal, type));
    if (found == state_.tree->constants.end()) return std::optional<Value>();
    return std::optional(TRY(with_current_fields(value_from_bytes({type.oid}, found->second))));
}

void Symbols::note_constant(std::string_view literal, Type type, const Value& value) {
    if (!is_recording()) return;
    state_.recorded->constants.emplace(constant_key(literal, type), value_bytes(value));
    note_use({type.oid});
    note_rows_in(type.oid);
    if (names_an_object(type.oid)) note_use({static_cast<Oid>(value.as<std::int32_t>())});
}

void Symbols::note_rows_in(Oid type) {
    if (type < kFirstUserOid) return;
    if (const TypeInfo& info = type_info(base_type({type}).oid); info.is_array())
        return note_rows_in(info.element);
    const RowOwner owner = owner_of(type);
    if (owner.oid == kInvalidOid) return;
    note_row(owner);
    for (const ColumnDescriptor& field : owner.columns)
        if (!field.dropped) note_rows_in(field.type.oid);
}

/// Adapts a composite constant to the current definition of its type, whose fields may have been added, dropped or
/// renamed.
Result<Value> Symbols::with_current_fields(Value value) const {
    if (value.is_null() || value.type().oid < kFirstUserOid || !is_replaying() ||
        state_.tree->rows.empty())
        return value;
    const auto part = [&](Oid type, bool is_null, Datum datum) {
        return with_current_fields(nullable_value({type}, is_null, datum));
    };
    if (type_info(base_type(value.type()).oid).is_array()) {
        const ArrayView array(value.as<std::string_view>());
        ArrayBuilder elements(array.element_type());
        for (ArrayView::Cursor at = array.elements(); at.next();)
            elements.add_value(TRY(part(array.element_type(), at.is_null(), at.datum())));
        return elements.to_value(value.type(), array.dimensions());
    }
    const RowOwner owner = owner_of(value.type().oid);
    const std::vector<BoundColumn>* row = owner.oid == kInvalidOid ? nullptr : row_of(owner.oid);
    if (!row) return value;
    const std::vector<RecordField> given = read_record(value.as<std::string_view>());
    RecordBuilder fields(live_columns(owner.columns).size());
    for (const ColumnDescriptor& column : owner.columns) {
        if (column.dropped) continue;
        const auto at = static_cast<std::size_t>(
            std::ranges::find(*row, column.number, &BoundColumn::number) - row->begin());
        Value field = Value::null(column.type);
        if (at < given.size() && !given[at].is_null) {
            if (base_type({given[at].type}).oid != base_type(column.type).oid)
                return error(SqlState::kDatatypeMismatch, "attribute {} of type {} has wrong type",
                             column.number, format_type(value.type()));
            field = TRY(part(given[at].type, false, given[at].value));
        }
        fields.add(column.name, Vector::constant(field), 0);
    }
    return Value::of<std::string_view>(value.type(), fields.bytes());
}

}  // namespace aerolith
