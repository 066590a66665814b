#include "executor/operators/remote_writer.h"

#include <fmt/ranges.h>

#include "catalog/foreign_tables.h"

namespace aerolith {

std::size_t RemoteWriter::batch_size() const {
    constexpr std::size_t kMaxParameters = 65'535;  // of the protocol
    if (node_.row.empty()) return 1;
    return std::clamp<std::size_t>(node_.foreign->batch_size, 1, kMaxParameters / node_.row.size());
}

std::string RemoteWriter::column_names() const {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < node_.row.size(); ++i)
        names.push_back(remote_column_name(column(i)));
    return fmt::format("{}", fmt::join(names, ", "));
}

// As in postgres_fdw, a generated column is assumed to be generated on the other server too.
std::string RemoteWriter::value(const Chunk& rows, std::size_t row, std::size_t position) {
    if (column(position).generated) return "DEFAULT";
    parameters_.push_back(rows.columns[position].value(row));
    return fmt::format("${}", parameters_.size());
}

// The key is the remote tableoid followed by the ctid, as in 16384(0,1).
std::string RemoteWriter::where_key(std::string_view key) {
    const std::size_t ctid = std::min(key.find('('), key.size());
    parameters_.push_back(Value::text(key.substr(0, ctid)));
    parameters_.push_back(Value::text(key.substr(ctid)));
    return fmt::format(" WHERE tableoid = ${} AND ctid = ${}", parameters_.size() - 1,
                       parameters_.size());
}

Result<Chunk> RemoteWriter::insert(const Chunk& rows, bool skips_conflicts) {
    std::string sql = "INSERT INTO " + node_.foreign->remote_name;
    sql += node_.row.empty() ? " DEFAULT VALUES" : fmt::format(" ({}) VALUES ", column_names());
    for (std::size_t row = 0; row < rows.size && !node_.row.empty(); ++row) {
        std::vector<std::string> values;
        for (std::size_t i = 0; i < node_.row.size(); ++i) values.push_back(value(rows, row, i));
        sql += fmt::format("{}({})", row > 0 ? ", " : "", fmt::join(values, ", "));
    }
    return run(skips_conflicts ? sql + " ON CONFLICT DO NOTHING" : sql);
}

Result<Chunk> RemoteWriter::update(std::string_view key, const Chunk& after,
                                   const std::vector<std::size_t>& positions) {
    std::vector<std::string> assignments;
    for (const std::size_t position : positions)
        assignments.push_back(remote_column_name(column(position)) + " = " +
                              value(after, 0, position));
    return run(fmt::format("UPDATE {} SET {}{}", node_.foreign->remote_name,
                           fmt::join(assignments, ", "), where_key(key)));
}

Result<Chunk> RemoteWriter::erase(std::string_view key) {
    return run("DELETE FROM " + node_.foreign->remote_name + where_key(key));
}

Result<Chunk> RemoteWriter::run(std::string sql) {
    if (returns_values_ && !node_.row.empty()) sql += " RETURNING " + column_names();
    const RelationDescriptor& table = *node_.table;
    std::vector<Value> arguments =
        ForeignCall{table.server, table.oid, node_.foreign->role, true, std::move(sql)}.arguments();
    std::ranges::move(std::exchange(parameters_, {}), std::back_inserter(arguments));
    const auto source = TRY(context_.eval.open_routine(foreign_scan_routine(), arguments));
    Chunk rows;
    for (std::size_t i = 0; i < node_.row.size(); ++i) {
        source->define_column(column(i).name, column(i).type);
        rows.columns.emplace_back(column(i).type);
    }
    if (node_.row.empty()) {
        source->define_column({}, {type_oid::kText});
        rows.columns.emplace_back(Type{type_oid::kText});
    }
    TRY(source->next(context_.eval, rows));
    rows.columns.resize(node_.row.size());
    return rows;
}

}  // namespace aerolith
