#include "replication/views/spooled_cte.h"

#include "catalog/value_bytes.h"
#include "storage/encoding/fields.h"

namespace aerolith {

std::string pack_values(std::span<const Value> values) {
    FieldWriter writer;
    for (const Value& value : values) {
        writer(!value.is_null());
        if (!value.is_null()) writer(value_bytes(value));
    }
    return writer.take();
}

Result<std::vector<Value>> unpack_values(std::string_view bytes, std::span<const Type> types) {
    FieldReader reader(bytes);
    std::vector<Value> values;
    for (const Type& type : types) {
        std::optional<std::string_view> value;
        reader(value);
        if (reader.failed())
            return Error(SqlState::kDataCorrupted, "the state of an incremental view is corrupt");
        values.push_back(value ? value_from_bytes(type, *value) : Value::null(type));
    }
    return values;
}

Status SpooledCte::add(std::span<const Value> row) {
    DEBUG_ASSERT(!is_finished_);
    constexpr std::size_t kChunkRows = 256;
    if (last_.size == 0)
        for (const Type& type : spool_.types()) last_.columns.emplace_back(type, kChunkRows);
    for (std::size_t i = 0; i < row.size(); ++i) last_.columns[i].set_value(last_.size, row[i]);
    if (++last_.size < kChunkRows && memory_of(last_) < kVectorBytes) return {};
    return spool_.add(std::exchange(last_, {}));
}

Result<const RowSpool*> SpooledCte::all() {
    if (last_.size > 0) TRY(spool_.add(std::exchange(last_, {})));
    if (!std::exchange(is_finished_, true)) TRY(spool_.finish());
    return &spool_;
}

}  // namespace aerolith
