#include "executor/rows/error_places.h"

#include "types/type_info.h"

namespace aerolith {

std::string schema_of(const RelationDescriptor& table, EvalContext& eval) {
    return eval.schema_name(table.schema);
}

std::string value_text(const Vector& column, std::size_t row, const FormatSettings& settings) {
    if (column.is_null(row)) return "null";
    return printed_text(column.type().oid, column.at(row), settings);
}

}  // namespace aerolith
