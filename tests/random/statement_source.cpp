#include "statement_source.h"

#include <fmt/format.h>

namespace aerolith::testing {
namespace {

constexpr const char* kTypes[] = {"int", "text", "numeric", "bigint", "bool", "date"};

}  // namespace

std::vector<std::string> StatementSource::tables() const {
    std::vector<std::string> names;
    for (const auto& [name, columns] : tables_) names.push_back(name);
    return names;
}

std::string StatementSource::value(const std::string& type) {
    if (happens(0.12)) return "NULL";
    if (type == "int") return std::to_string(below(16) - 3);
    if (type == "bigint") return word({"1", "2", "3", "10000000000"});
    if (type == "numeric") return word({"1.5", "2", "-3.25", "7"});
    if (type == "bool") return word({"true", "false"});
    if (type == "date") return fmt::format("'2024-0{}-1{}'", below(9) + 1, below(10));
    return word({"'a'", "'b'", "'7'", "'12'", "'x'", "''"});
}

std::string StatementSource::condition(const Columns& columns) {
    const auto& [name, type] = one_of(columns);
    if (happens(0.25)) return name + " IS NOT NULL";
    return fmt::format("{} {} {}", name, word({"=", "<", ">"}), value(type));
}

std::string StatementSource::create_table() {
    const std::string table = fmt::format("t{}", ++made_);
    Columns columns;
    std::string list;
    for (int i = 0, count = below(5) + 1; i < count; ++i) {
        const std::string name = fmt::format("c{}", i), type = one_of(kTypes);
        columns[name] = type;
        list += fmt::format("{}{} {}", i ? ", " : "", name, type);
        if (happens(0.15)) list += " DEFAULT " + value(type);
        if (happens(0.1)) list += " NOT NULL";
        if (i == 0 && happens(0.5))
            list += " PRIMARY KEY";
        else if (happens(0.1))
            list += " UNIQUE";
    }
    if (!tables_.empty() && happens(0.2))
        list +=
            fmt::format(", FOREIGN KEY (c0) REFERENCES {} {}", one_of(tables_).first,
                        word({"", "ON DELETE CASCADE", "ON DELETE SET NULL", "ON UPDATE CASCADE"}));
    if (happens(0.2)) list += fmt::format(", CHECK (c0 <> {})", value(columns["c0"]));
    tables_[table] = columns;
    return fmt::format("CREATE TABLE {} ({})", table, list);
}

std::string StatementSource::insert(const std::string& table, const Columns& columns) {
    std::string names, rows;
    std::vector<std::string> types;
    for (const auto& [name, type] : columns) {
        if (!types.empty() && happens(0.15)) continue;
        names += (types.empty() ? "" : ", ") + name;
        types.push_back(type);
    }
    for (int row = 0, count = below(5) + 1; row < count; ++row) {
        rows += row ? ", (" : "(";
        for (std::size_t i = 0; i < types.size(); ++i) rows += (i ? ", " : "") + value(types[i]);
        rows += ")";
    }
    return fmt::format("INSERT INTO {} ({}) VALUES {} {}", table, names, rows,
                       word({"", "", "RETURNING *", "ON CONFLICT DO NOTHING"}));
}

std::string StatementSource::change(const std::string& table, const Columns& columns) {
    const auto& [name, type] = one_of(columns);
    switch (below(5)) {
        case 2:
            return merge(table, columns);
        case 0:
            return fmt::format("DELETE FROM {} WHERE {}", table, condition(columns));
        case 1: {
            const auto& [other, others] = one_of(tables_);
            return fmt::format("UPDATE {} SET {} = (SELECT max({}) FROM {}) WHERE {}", table, name,
                               one_of(others).first, other, condition(columns));
        }
        default:
            return fmt::format("UPDATE {} SET {} = {} WHERE {} {}", table, name, value(type),
                               condition(columns), word({"", "RETURNING *"}));
    }
}

/// Of one source row, so that it does not matter which comes first.
std::string StatementSource::merge(const std::string& table, const Columns& columns) {
    const auto& [name, type] = one_of(columns);
    const auto& [changed, its_type] = one_of(columns);
    const std::string update = fmt::format("UPDATE SET {} = {}", changed, value(its_type));
    const std::string insert = fmt::format("INSERT ({}) VALUES (s.v)", name);
    return fmt::format(
        "MERGE INTO {0} USING (VALUES ({1}::{2})) s(v) ON {3} {4} s.v "
        "WHEN MATCHED AND {5} THEN {6} WHEN MATCHED THEN {7} WHEN NOT MATCHED THEN {8}",
        table, value(type), type, name, word({"=", "<"}), condition(columns),
        word({"DELETE", "DO NOTHING", update.c_str()}), word({"DELETE", "DO NOTHING"}),
        word({"INSERT DEFAULT VALUES", "DO NOTHING", insert.c_str()}));
}

std::string StatementSource::alter_constraint(const std::string& table, const std::string& column) {
    const Columns& columns = tables_[table];
    const std::string start = "ALTER TABLE " + table;
    switch (below(8)) {
        case 0:
            return fmt::format("{} ADD CONSTRAINT {} CHECK ({})", start, word({"k1", "k2"}),
                               condition(columns));
        case 1:
            return fmt::format("{} ADD CONSTRAINT {} UNIQUE ({})", start, word({"u1", "u2"}),
                               column);
        case 2:
            return fmt::format("{} ADD PRIMARY KEY ({})", start, column);
        case 3:
            return fmt::format("{} ADD CONSTRAINT f1 FOREIGN KEY ({}) REFERENCES {} {}", start,
                               column, one_of(tables_).first,
                               word({"", "ON DELETE CASCADE", "ON UPDATE CASCADE"}));
        case 4:
            return fmt::format("{} DROP CONSTRAINT {} CASCADE", start,
                               word({"k1", "k2", "u1", "u2", "f1"}));
        case 5:
            return fmt::format("{} DROP CONSTRAINT {}_pkey CASCADE", start, table);
        case 6:
            return fmt::format("{} ALTER {} {} NOT NULL", start, column, word({"SET", "DROP"}));
        default:
            return fmt::format("{} RENAME CONSTRAINT {} TO {}", start, word({"k1", "u1"}),
                               word({"k2", "u2"}));
    }
}

std::string StatementSource::alter(const std::string& table, Columns& columns) {
    const std::string start = "ALTER TABLE " + table, column = one_of(columns).first;
    switch (below(9)) {
        case 0: {
            const std::string added = fmt::format("n{}", below(10)), type = one_of(kTypes);
            if (columns.contains(added)) return "ANALYZE " + table;
            columns[added] = type;
            return fmt::format("{} ADD {} {}{}", start, added, type,
                               happens(0.5) ? " DEFAULT " + value(type) : "");
        }
        case 1:
            if (columns.size() == 1) return "TRUNCATE " + table + " CASCADE";
            columns.erase(column);
            return fmt::format("{} DROP {} CASCADE", start, column);
        case 2: {
            const std::string type = word({"text", "numeric", "bigint"});
            return fmt::format("{0} ALTER {1} TYPE {2} USING {1}::{2}", start, column, type);
        }
        case 3: {
            const std::string name = fmt::format("r{}", below(10));
            if (columns.contains(name)) return "ANALYZE " + table;
            columns[name] = columns[column];
            columns.erase(column);
            return fmt::format("{} RENAME {} TO {}", start, column, name);
        }
        case 4:
            return fmt::format("{} ALTER {} SET DEFAULT {}", start, column, value(columns[column]));
        case 5:
            return fmt::format("CREATE {} INDEX ON {} ({})", word({"", "UNIQUE"}), table, column);
        default:
            return alter_constraint(table, column);
    }
}

std::string StatementSource::transaction() {
    if (is_aborted_) return end_aborted();
    if (before_.empty() || happens(0.3)) {
        before_.push_back(tables_);
        return before_.size() == 1 ? "BEGIN" : fmt::format("SAVEPOINT s{}", before_.size());
    }
    if (before_.size() > 1 && happens(0.4)) {
        tables_ = before_.back();
        before_.pop_back();
        return fmt::format("ROLLBACK TO s{}", before_.size() + 1);
    }
    const bool undone = happens(0.4);
    if (undone) tables_ = before_.front();
    before_.clear();
    return undone ? "ROLLBACK" : "COMMIT";
}

void StatementSource::note_failure() {
    tables_ = before_statement_;
    is_aborted_ = !before_.empty();
}

std::string StatementSource::end_aborted() {
    is_aborted_ = false;
    tables_ = before_.back();
    before_.pop_back();
    return before_.empty() ? word({"ROLLBACK", "COMMIT"})
                           : fmt::format("ROLLBACK TO s{}", before_.size() + 1);
}

std::string StatementSource::next() {
    before_statement_ = tables_;
    if (is_aborted_ && happens(0.8)) return end_aborted();
    if (tables_.size() < 2 || happens(0.04)) return create_table();
    auto& [table, columns] = *std::next(tables_.begin(), below(static_cast<int>(tables_.size())));
    const int kind = below(100);
    if (kind < 32) return insert(table, columns);
    if (kind < 52) return change(table, columns);
    if (kind < 78) return alter(table, columns);
    if (kind < 86) return transaction();
    return fmt::format("SELECT * FROM {} WHERE {}", table, condition(columns));
}

}  // namespace aerolith::testing
