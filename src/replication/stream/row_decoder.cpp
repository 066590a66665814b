#include "replication/stream/row_decoder.h"

#include <cstring>

#include "storage/segments/row_shape.h"
#include "types/type_info.h"

namespace aerolith {

Result<ChangeRowDecoder> ChangeRowDecoder::of(RelationPtr table) {
    ChangeRowDecoder decoder;
    for (const ColumnDescriptor& column : table->columns) {
        const TypeInfo* type = find_type(column.type.oid);
        if (!type)
            return error(SqlState::kDataCorrupted,
                         "change stream lacks the type of column \"{}\" of table \"{}\"",
                         column.name, table->name);
        decoder.physical_.push_back(type->physical);
    }
    decoder.shape_ = table_format(table)->shape();
    decoder.table_ = std::move(table);
    return decoder;
}

Status ChangeRowDecoder::decode(std::string_view row, ChangeRow& out) const {
    TRY(shape_->check(row));
    out.resize(physical_.size());
    for (std::size_t i = 0; i < out.size(); ++i) {
        const Type type = table_->columns[i].type;
        const RowValue stored = shape_->value(row, i);
        if (stored.is_null) {
            out[i] = Value::null(type);
            continue;
        }
        dispatch_physical(physical_[i], [&]<class T>() {
            if constexpr (std::is_same_v<T, std::string_view>) {
                out[i] = Value::of<T>(type, {});  // keeps the buffer of the previous row
                out[i].append(stored.bytes);
            } else {
                T scalar;
                std::memcpy(&scalar, stored.bytes.data(), sizeof scalar);
                out[i].set(type, scalar);
            }
        });
    }
    return {};
}

}  // namespace aerolith
