// Reads any bytes as a Parquet file, with the inferred types and with a condition on each column.
#include "copy/parquet/file_reader.h"

using namespace aerolith;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    const auto read = [&](std::uint64_t offset, std::size_t count, std::string& out) {
        ASSERT(offset <= size && count <= size - offset);
        out = input.substr(offset, count);
        return Status();
    };
    const auto reader = parquet::FileReader::open({size, read});
    if (!reader.ok()) return 0;
    std::vector<CopyColumn> columns;
    std::vector<parquet::ColumnBound> bounds;
    for (const parquet::Field& field : (*reader)->fields()) {
        columns.push_back({field.name, inferred_type(field)});
        bounds.push_back(
            {field.name, OperatorSpec::Kind::kLess, {Value::int8(INT64_MAX), Value::text("z")}});
    }
    const FormatSettings format;
    if (!(*reader)->select(columns, bounds, format).ok()) return 0;
    // A few bytes can describe any number of rows.
    for (int chunks = 0; chunks < 8; ++chunks) {
        const Result<Chunk> rows = (*reader)->next();
        if (!rows.ok() || rows->size == 0) break;
        for (const Vector& values : rows->columns)
            if (!values.is_null(0)) printed_text(values.value(0), format);
    }
    return 0;
}
