#pragma once

#include <optional>
#include <string>

#include "cluster/history/history.h"
#include "harness/connection.h"

/// The SQL representation of lists: arrays for even keys, and text for odd keys.
namespace aerolith::testing {

std::string create_list_tables();
std::string read_list(history::Key key, bool for_update);
/// Returns a statement that appends the value, inserts the row if it is missing, and returns the list.
std::string upsert_list(history::Key key, history::Value value);
/// Returns a statement that appends the value and returns the list, or no row if the list is missing.
std::string update_list(history::Key key, history::Value value);
/// Returns all lists of a server. Throws if the query fails.
std::map<history::Key, history::List> read_all_lists(const std::string& conninfo);

/// Parses the list in a result with one column and at most one row.
history::List list_in(const Answer& answer);
history::List parse_list(const std::string& text);

/// Returns whether the environment starts the servers with --commit-groups.
bool has_commit_groups();

}  // namespace aerolith::testing
