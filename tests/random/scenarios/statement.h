#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith::testing {

/// One simple-protocol query of a scenario, and the role that sends it.
struct ScenarioStatement {
    std::string role, sql;

    /// Returns true for the command `\restore`, which replaces the database by its restored dump.
    bool is_restore() const { return sql == "\\restore"; }
    /// Returns true for SELECT, COPY and EXPLAIN. A grammar must not change data with these.
    bool is_read_only() const;
    /// Returns false if the statement only reads or writes rows.
    bool may_change_catalog() const;
    /// Returns false for plans and statistics, whose rows differ between the servers.
    bool has_comparable_rows() const;
};

using Script = std::vector<ScenarioStatement>;

/// Splits `text` at each ";;". A statement that starts with "@name " belongs to that role, any
/// other to the superuser.
Script parse_script(std::string_view text);

/// Returns the script as input for psql, to be run by the superuser in an empty database.
std::string format_script(const Script& script);

}  // namespace aerolith::testing
