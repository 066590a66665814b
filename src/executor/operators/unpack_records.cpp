#include "executor/operators/unpack_records.h"

#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status check_defined_fields(const std::vector<RecordField>& fields,
                            const std::vector<OutputColumn>& columns) {
    const auto mismatch = [](std::string detail) -> Error {
        return Error(SqlState::kDatatypeMismatch,
                     "function return row and query-specified return row do not match")
            .detail(std::move(detail));
    };
    if (fields.size() != columns.size())
        return mismatch(fmt::format("Returned row contains {} attribute{}, but query expects {}.",
                                    fields.size(), fields.size() == 1 ? "" : "s", columns.size()));
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const Type wanted = columns[i].type;
        const auto is_text = [](Oid type) {
            return type == type_oid::kText || type == type_oid::kVarchar;
        };
        const Oid type = base_type({fields[i].type}).oid;
        if (fields[i].type == wanted.oid || type == wanted.oid ||
            (is_text(type) && is_text(wanted.oid)))
            continue;
        return mismatch(
            fmt::format("Returned type {} at ordinal position {}, but query expects {}.",
                        format_type({fields[i].type}), i + 1, format_type({wanted.oid})));
    }
    return {};
}

/// A record does not store the type modifiers of its fields, so the value may not fit the column.
Result<Value> fit_defined_column(Datum value, Type type) {
    const TypeInfo& info = type_info(type.oid);
    if (type.typmod < 0 || !info.apply_typmod) return Value::from(type, info.physical, value);
    std::string bytes;
    const Datum scalar = TRY(info.apply_typmod(value, type.typmod, false, bytes));
    return Value::from(
        type, info.physical,
        info.physical == Physical::kBytes ? Datum::of<std::string_view>(bytes) : scalar);
}

}  // namespace

Result<Chunk> unpack_records(const Vector& records, std::size_t count,
                             const std::vector<OutputColumn>& columns) {
    Chunk rows{{}, count};
    for (const OutputColumn& column : columns)
        rows.columns.emplace_back(column.type, std::max<std::size_t>(count, 1));
    for (std::size_t row = 0; row < count; ++row) {
        std::vector<RecordField> fields(columns.size());
        if (!records.is_null(row)) {
            fields = read_record(records.at(row).as<std::string_view>());
            TRY(check_defined_fields(fields, columns));
        }
        for (std::size_t i = 0; i < fields.size(); ++i) {
            Vector& column = rows.columns[i];
            if (fields[i].is_null)
                column.set_null(row);
            else
                column.set_value(row, TRY(fit_defined_column(fields[i].value, columns[i].type)));
        }
    }
    return rows;
}

}  // namespace aerolith
