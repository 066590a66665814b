#include "executor/rows/entry_columns.h"

#include "catalog/index_cover.h"
#include "executor/rows/entry_value.h"
#include "types/type_info.h"

namespace aerolith {

Status read_key_column(KeyReader& key, KeyColumnFormat format, Oid type, Vector* out,
                       std::size_t row) {
    if (!TRY(key.begin(format))) {
        if (out) out->set_null(row);
        return {};
    }
    auto keep = [&]<class T>(T value) {
        if (out) out->set(row, Datum::of(value));
        return Status();
    };
    switch (out ? out->physical() : physical_of_type(type)) {
        case Physical::kBool:
            return keep(TRY(key.boolean()));
        case Physical::kInt16:
            return keep(TRY(key.int16()));
        case Physical::kInt32:
            return keep(TRY(key.int32()));
        case Physical::kInt64:
            return keep(TRY(key.int64()));
        case Physical::kUuid:
            return keep(load_little<Uuid>(TRY(key.fixed_bytes(sizeof(Uuid))).data()));
        default:
            return keep(std::string_view(TRY(key.text())));
    }
}

EntryColumns::EntryColumns(const TableFormat& format, const IndexDescriptor& index,
                           const std::vector<std::int16_t>& output)
    : format_(format), index_(index), output_(output) {
    const std::vector<std::int16_t> stored = stored_columns(index);
    for (const std::int16_t number : output) {
        const bool is_in_key = std::ranges::count(index.columns, number, &IndexColumn::number) > 0;
        sources_.push_back(!covers(format.table(), index, std::span(&number, 1)) ? Source::kNone
                           : is_in_key && has_decodable_keys(index)              ? Source::kKey
                           : std::ranges::count(stored, number) > 0              ? Source::kValue
                                                                                 : Source::kRowKey);
    }
}

Vector* EntryColumns::target(std::int16_t number, Source source, Chunk& chunk) const {
    const auto slot =
        static_cast<std::size_t>(std::ranges::find(output_, number) - output_.begin());
    return slot < output_.size() && sources_[slot] == source ? &chunk.columns[slot] : nullptr;
}

Status EntryColumns::read_row_key(std::string_view key, std::string_view value, Chunk& chunk,
                                  std::size_t row) const {
    const RelationDescriptor& table = format_.table();
    KeyReader reader(TRY(EntryValue::decode(key, value)).row);
    if (table.sharding.is_hashed()) {
        TRY(reader.begin({}));
        TRY(reader.int16());
    }
    for (const std::int16_t number : table.key_columns)
        TRY(read_key_column(reader, {}, table.column(number).type.oid,
                            target(number, Source::kRowKey, chunk), row));
    return {};
}

Result<bool> EntryColumns::read_stored(std::string_view stored, Chunk& chunk,
                                       std::size_t row) const {
    auto missing = std::ranges::count(sources_, Source::kValue);
    while (!stored.empty()) {
        const auto [number, value] = TRY(EntryValue::take_column(stored));
        Vector* out = target(number, Source::kValue, chunk);
        if (!out) continue;
        --missing;
        const std::size_t width = physical_width(out->physical());
        if (value.is_null)
            out->set_null(row);
        else if (out->physical() == Physical::kBytes)
            out->set(row, Datum::of(value.bytes));
        else if (value.bytes.size() == width)
            value.bytes.copy(out->data<char>() + row * width, width);
        else
            return false;
    }
    return missing == 0;
}

Result<bool> EntryColumns::decode(const std::string_view* keys, const std::string_view* values,
                                  std::size_t count, const std::vector<Type>& types,
                                  Chunk& chunk) const {
    chunk = {{}, count};
    for (std::size_t i = 0; i < types.size(); ++i)
        chunk.columns.push_back(sources_[i] == Source::kNone
                                    ? Vector::constant(Value::null(types[i]))
                                    : Vector(types[i], count));
    const bool is_colocated = format_.table().is_colocated(index_);
    auto has = [this](Source source) { return std::ranges::count(sources_, source) > 0; };
    for (std::size_t row = 0; has(Source::kKey) && row < count; ++row) {
        KeyReader reader(keys[row]);
        TRY(skip_index_key_start(reader, is_colocated));
        for (const IndexColumn& column : index_.columns)
            TRY(read_key_column(reader, TableFormat::key_format(column), column.type.oid,
                                target(column.number, Source::kKey, chunk), row));
    }
    for (std::size_t row = 0; has(Source::kRowKey) && row < count; ++row)
        TRY(read_row_key(keys[row], values[row], chunk, row));
    for (std::size_t row = 0; has(Source::kValue) && row < count; ++row)
        if (!TRY(read_stored(TRY(EntryValue::decode(keys[row], values[row])).columns, chunk, row)))
            return false;
    return true;
}

}  // namespace aerolith
