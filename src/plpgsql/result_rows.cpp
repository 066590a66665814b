#include "plpgsql/result_rows.h"

#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith::plpgsql {

Status ResultRows::check(std::size_t columns) const {
    const std::size_t wanted = function_.result_columns.size();
    if (columns == wanted) return {};
    if (!function_.program.is_procedural)
        return error(SqlState::kInvalidFunctionDefinition,
                     "return type mismatch in function declared to return {}",
                     format_type(function_.result_type))
            .detail(fmt::format("Final statement returns too {} columns.",
                                columns < wanted ? "few" : "many"));
    return Error(SqlState::kDatatypeMismatch,
                 "structure of query does not match function result type")
        .detail(fmt::format(
            "Number of returned columns ({}) does not match expected column count ({}).", columns,
            function_.result_columns.size()));
}

Status ResultRows::add(std::vector<Value> row) {
    Chunk chunk;
    chunk.size = 1;
    for (std::size_t i = 0; i < row.size(); ++i) {
        const Type type = function_.result_columns[i].type;
        Value value = TRY(function_.sql.convert(std::move(row[i]), type));
        value.set_type(type);
        chunk.columns.push_back(Vector::constant(value).flatten(1));
    }
    return function_.rows->add(chunk);
}

bool ResultRows::is_whole(const Chunk& chunk) const {
    if (chunk.columns.size() != 1) return false;
    const Oid given = base_type(chunk.columns[0].type()).oid;
    return given == type_oid::kRecord ||
           (given == base_type(function_.result_type).oid && type_info(given).kind == 'c');
}

/// A SQL function's query may return a row as separate columns or as one composite value, and the caller may need the
/// other form.
bool ResultRows::is_reshaped(const Chunk& chunk) const {
    const std::vector<RowTypeField>& wanted = function_.result_columns;

    const bool wants_whole = wanted.size() == 1 && wanted[0].type.oid == function_.result_type.oid;
    return wants_whole ? !is_whole(chunk) && wanted[0].type.oid == type_oid::kRecord
                       : is_whole(chunk);
}

Result<std::vector<Value>> ResultRows::reshaped(const Chunk& chunk, std::size_t at) const {
    std::vector<Value> row;
    if (!is_whole(chunk)) {
        RecordBuilder builder(chunk.columns.size());
        for (std::size_t i = 0; i < chunk.columns.size(); ++i)
            builder.add(given_[i].name, chunk.columns[i], at);
        row.push_back(Value::of<std::string_view>(function_.result_type, builder.bytes()));
    } else if (chunk.columns[0].is_null(at)) {
        for (const RowTypeField& column : function_.result_columns)
            row.push_back(Value::null(column.type));
    } else {
        row = row_of_record(chunk.columns[0].value(at)).values;
    }
    TRY(check(row.size()));
    return row;
}

Result<bool> ResultRows::push(Chunk& chunk) {
    if (!function_.program.is_procedural && is_reshaped(chunk)) {
        for (std::size_t at = 0; at < chunk.size; ++at) TRY(add(TRY(reshaped(chunk, at))));
        return true;
    }
    TRY(check(chunk.columns.size()));
    bool same = true;
    for (std::size_t i = 0; i < chunk.columns.size(); ++i)
        same = same && chunk.columns[i].type().oid == function_.result_columns[i].type.oid &&
               function_.result_columns[i].type.typmod < 0;
    if (same) {
        TRY(function_.rows->add(chunk));
        return true;
    }
    for (std::size_t at = 0; at < chunk.size; ++at) TRY(add(row_of(chunk, at)));
    return true;
}

}  // namespace aerolith::plpgsql
