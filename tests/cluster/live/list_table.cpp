#include "cluster/live/list_table.h"

#include <fmt/format.h>

#include <cstdlib>

#include "harness/cluster_queries.h"

namespace aerolith::testing {
namespace {

bool is_text(history::Key key) {
    return key % 2 != 0;
}

}  // namespace

bool has_commit_groups() {
    return std::getenv("AEROLITH_COMMIT_GROUPS") != nullptr;
}

std::string create_list_tables() {
    return "CREATE TABLE list_array (k int PRIMARY KEY, v bigint[] NOT NULL);"
           "CREATE TABLE list_text (k int PRIMARY KEY, v text NOT NULL);"
           "ALTER TABLE list_array SPLIT AT VALUES (2), (4)";
}

std::string read_list(history::Key key, bool for_update) {
    return fmt::format("SELECT v FROM {} WHERE k = {}{}", is_text(key) ? "list_text" : "list_array",
                       key, for_update ? " FOR UPDATE" : "");
}

std::string upsert_list(history::Key key, history::Value value) {
    if (is_text(key))
        return fmt::format(
            "INSERT INTO list_text AS l VALUES ({0}, '{1}') "
            "ON CONFLICT (k) DO UPDATE SET v = l.v || ',{1}' RETURNING v",
            key, value);
    return fmt::format(
        "INSERT INTO list_array AS l VALUES ({0}, ARRAY[{1}]) "
        "ON CONFLICT (k) DO UPDATE SET v = l.v || {1}::bigint RETURNING v",
        key, value);
}

std::string update_list(history::Key key, history::Value value) {
    if (is_text(key))
        return fmt::format("UPDATE list_text SET v = v || ',{}' WHERE k = {} RETURNING v", value,
                           key);
    return fmt::format("UPDATE list_array SET v = v || {}::bigint WHERE k = {} RETURNING v", value,
                       key);
}

std::map<history::Key, history::List> read_all_lists(const std::string& conninfo) {
    std::string problem;
    const auto connection = Connection::open(conninfo, &problem);
    expect(connection != nullptr, problem);
    const Answer answer = connection->execute(
        "SELECT k, v::text FROM list_array UNION ALL SELECT k, v FROM list_text");
    expect(answer.ok(), answer.summary());
    std::map<history::Key, history::List> lists;
    for (const auto& row : answer.rows)
        expect(lists.emplace(std::stoi(*row[0]), parse_list(*row[1])).second,
               "duplicate key " + *row[0]);
    return lists;
}

history::List parse_list(const std::string& text) {
    history::List list;
    const char* place = text.c_str();
    if (*place == '{') ++place;
    while (*place && *place != '}') {
        char* end = nullptr;
        list.push_back(std::strtoll(place, &end, 10));
        place = end + (*end == ',' ? 1 : 0);
        if (end == place && *end && *end != '}') break;
    }
    return list;
}

history::List list_in(const Answer& answer) {
    return answer.rows.empty() ? history::List{} : parse_list(answer.rows[0][0].value_or(""));
}

}  // namespace aerolith::testing
