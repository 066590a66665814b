// operations <binary> <test> [argument]: see README.md.
#include "operations.h"

#include <algorithm>
#include <map>

namespace aerolith::testing {

Client::Client(const std::string& conninfo) {
    std::string problem;
    connection_ = Connection::open(conninfo, &problem);
    expect(connection_ != nullptr, problem);
}

std::string Client::ask(const std::string& sql) {
    const Answer answer = connection_->execute(sql);
    expect(answer.ok(), sql + ": " + answer.summary());
    std::string rows;
    for (const Answer::Row& row : answer.rows)
        for (std::size_t i = 0; i < row.size(); ++i)
            rows += (i > 0 ? "|" : rows.empty() ? "" : " ") + row[i].value_or("NULL");
    return rows;
}

void Client::expect_rows(const std::string& sql, const std::string& rows) {
    const std::string seen = ask(sql);
    expect(seen == rows, fmt::format("{}: {}, not {}", sql, seen, rows));
}

void Client::await_rows(const std::string& sql, const std::string& rows) {
    std::string seen;
    wait_until([&] { return (seen = ask(sql)) == rows; },
               [&] { return fmt::format("{} stays {}, not {}", sql, seen, rows); });
}

void Client::expect_error(const std::string& sql, const std::string& sqlstate) {
    const Answer answer = connection_->execute(sql);
    expect(answer.sqlstate == sqlstate,
           fmt::format("{}: {}, not {}", sql, answer.summary(), sqlstate));
}

void await_archived(Client& client, const std::string& place, const std::string& moment) {
    Answer answer;
    wait_until(
        [&] {
            answer = client.connection().execute(fmt::format("SHOW BACKUPS IN '{}'", place));
            return std::ranges::any_of(answer.rows, [&](const Answer::Row& backup) {
                return client.ask(fmt::format("SELECT '{}' BETWEEN timestamptz '{}' AND '{}'",
                                              moment, *backup.at(1), *backup.at(5))) == "t";
            });
        },
        [&] { return fmt::format("{} is not archived: {}", moment, answer.summary()); });
    // A backup that had begun by then may have a later snapshot: the one before it is restored.
    const std::string verify =
        fmt::format("VERIFY BACKUP IN '{}' WITH (until = '{}')", place, moment);
    wait_until([&] { return (answer = client.connection().execute(verify)).ok(); },
               [&] { return answer.summary(); });
}

std::string output_of(const std::string& command) {
    FILE* pipe = popen(("(" + command + ") 2>&1").c_str(), "r");
    expect(pipe != nullptr, command);
    std::string output;
    for (int c; (c = std::fgetc(pipe)) != EOF;) output += static_cast<char>(c);
    expect(pclose(pipe) == 0, command + ":\n" + output);
    return output;
}

std::string client_options(const std::string& conninfo) {
    return fmt::format("$(echo '{}' | sed -E 's/ dbname=.*//; s/([a-z]+)=/--\\1 /g')", conninfo);
}

std::string dump_of(const Server& server) {
    return output_of(fmt::format(TOOLS_OF_15 "pg_dumpall -d '{}' | grep -vE '^.(un)?restrict '",
                                 server.conninfo()));
}

void expect_part(const std::string& text, const std::string& part) {
    expect(text.find(part) != text.npos, fmt::format("no \"{}\" in:\n{}", part, text));
}

}  // namespace aerolith::testing

int main(int argc, char** argv) {
    using namespace aerolith::testing;
    const std::map<std::string, decltype(&monitoring)> tests{
        {"access", access_control},
        {"every_function", every_function},
        {"backup_files", backup_files},
        {"backup_faults", backup_faults},
        {"archive_faults", archive_faults},
        {"archive_places", archive_places},
        {"point_in_time", point_in_time},
        {"bad_day", bad_day},
        {"removed_nodes", removed_nodes},
        {"database_copy", database_copy},
        {"database_restore", database_restore},
        {"formats", formats},
        {"jobs", jobs},
        {"retention", retention},
        {"large_transactions", large_transactions},
        {"disk_space", disk_space},
        {"fast_paths", fast_paths},
        {"row_expiry", row_expiry},
        {"monitoring", monitoring},
        {"stalled_commits", stalled_commits},
        {"archive_gap", archive_gap},
        {"slow_scrub", slow_scrub},
        {"progress", progress},
        {"election_log", election_log},
        {"server_log", server_log},
        {"traces", traces},
        {"archive_handover", archive_handover}};
    return run_test([&] {
        expect(argc > 2 && tests.contains(argv[2]), "operations <binary> <test> [argument]");
        tests.at(argv[2])(argv[1], argc > 3 ? argv[3] : "");
    });
}
