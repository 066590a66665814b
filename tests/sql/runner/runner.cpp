#include "sql/runner/runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>

#include "sql/runner/results.h"

namespace aerolith::testing {
namespace {

/// Records that take longer are listed, for information only.
constexpr std::chrono::seconds kSlowRecord{1};

std::string join(const std::vector<std::string>& lines) {
    std::string text;
    for (const auto& line : lines) text += "        " + line + "\n";
    return text;
}

bool message_matches(const std::string& expected, const std::string& message) {
    if (expected.empty()) return true;
    if (expected.size() > 2 && expected.front() == '/' && expected.back() == '/') {
        return std::regex_search(message, std::regex(expected.substr(1, expected.size() - 2)));
    }
    return printed(message) == expected;
}

std::string query_line(const Record& record, const Answer& answer) {
    std::string line =
        "query " + (answer.types.empty() ? answer.returns_rows ? "-" : "T" : answer.types);
    if (record.sort == Record::Sort::kRows) line += " rowsort";
    if (record.sort == Record::Sort::kValues) line += " valuesort";
    return record.label.empty() ? line : line + " " + record.label;
}

}  // namespace

Tally Runner::run(const std::string& path) {
    tally_ = {};
    problems_.clear();
    rewrites_.clear();
    labelled_.clear();
    connections_.clear();
    lost_ = false;
    script_ = read_script(path);
    expected_failures_ = 0;
    const Stopwatch stopwatch;
    try {
        database_.emplace(server_, "t_" + std::filesystem::path(path).stem().string());
        run_records();
        connections_.clear();
        if (server_.running()) database_->drop();
    } catch (const std::exception& problem) {
        fail(Record{.file = path}, problem.what());
    }
    server_.keep_leader(false);
    if (update_) save();
    fmt::print(
        "{:<6} {:>4} {:>6.2f} s  {}{}\n", tally_.failed ? "FAILED" : "ok",
        tally_.passed + tally_.failed, stopwatch.elapsed().count(), path,
        expected_failures_ ? fmt::format(" (expected failures: {})", expected_failures_) : "");
    for (const auto& problem : problems_) fmt::print("{}", problem);
    std::fflush(stdout);
    return tally_;
}

void Runner::run_records() {
    for (const Record& record : script_.records) {
        if (!record.runs_on(server_.kind())) continue;
        if (record.since > 0 && server_.kind() == "postgresql" &&
            connection("").major_version() < record.since)
            continue;
        if (record.kind == Record::Kind::kHalt) break;
        const Stopwatch stopwatch;
        run_record(record);
        if (const auto elapsed = stopwatch.elapsed(); elapsed > kSlowRecord)
            fmt::print("slow        {:>6.2f} s  {}:{}\n", elapsed.count(), record.file,
                       record.line);
        if (lost_) break;
    }
}

Connection& Runner::connection(const std::string& name) {
    auto& connection = connections_[name];
    if (!connection || !connection->alive()) connection = database_->connect();
    return *connection;
}

bool Runner::server_survived() {
    return eventually([&] { return !server_.running() || Connection::open(server_.conninfo()); }) &&
           server_.running();
}

void Runner::run_record(const Record& record) {
    if (record.sql.empty()) return command(record);
    try {
        Connection& on = connection(record.connection);
        Answer answer = on.execute(record.sql, record.copy_data);
        if (update_) rewrite(record, answer);
        check(record, answer);
        if (!on.alive()) {
            lost_ = !server_survived();
            if (lost_) fail(record, "the server ended:\n" + server_.log_tail());
        }
    } catch (const std::exception& problem) {
        fail(record, problem.what());
        lost_ = true;
    }
}

void Runner::command(const Record& record) {
    if (record.kind == Record::Kind::kKeepLeader) return server_.keep_leader(true);
    if (record.kind == Record::Kind::kReleaseLeader) return server_.keep_leader(false);
    connections_.clear();
    if (record.kind == Record::Kind::kReconnect) return;
    if (!server_.restart(record.kind == Record::Kind::kCrash)) {
        fail(record, "this server cannot be restarted by the test");
    }
}

void Runner::check(const Record& record, const Answer& answer) {
    if (answer.timed_out) return fail(record, "    " + answer.message);
    if (update_) {
        ++tally_.passed;
        return;
    }
    const std::string problem = mismatch(record, answer);
    const bool is_server_fault =
        answer.sqlstate.starts_with("XX") || answer.sqlstate.starts_with("08");
    if (record.fails_on == server_.kind()) {
        if (problem.empty()) return fail(record, "    passes unexpectedly: remove its xfail line");
        if (is_server_fault) return fail(record, problem);
        ++expected_failures_;
    } else if (!problem.empty()) {
        return fail(record, problem);
    }
    ++tally_.passed;
}

std::string Runner::mismatch(const Record& record, const Answer& answer) {
    if (record.expects_error) return error_mismatch(record, answer);
    if (!answer.ok())
        return fmt::format("    error {}\n{}", answer.summary(), join(error_lines(answer)));
    if (record.kind == Record::Kind::kQuery) return rows_mismatch(record, answer);
    if (record.affected >= 0 && answer.affected != record.affected)
        return fmt::format("    expected {} rows, got {}\n", record.affected, answer.affected);
    return {};
}

std::string Runner::error_mismatch(const Record& record, const Answer& answer) {
    bool same = !answer.ok() && answer.sqlstate != "08006" &&
                (record.sqlstate.empty() || record.sqlstate == answer.sqlstate) &&
                message_matches(record.message, answer.message) &&
                (!record.has_expected || record.expected == error_lines(answer));
    if (same) return {};
    return fmt::format("    expected error {} {}\n{}    got {}\n{}", record.sqlstate,
                       record.message, join(record.expected), answer.summary(),
                       join(error_lines(answer)));
}

std::string Runner::rows_mismatch(const Record& record, const Answer& answer) {
    if (answer.returns_rows && answer.columns != (record.types == "-" ? 0 : record.types.size())) {
        return fmt::format("    expected {} columns, got {}\n", record.types.size(),
                           answer.columns);
    }
    auto rows = result_lines(answer, record.sort, false);
    if (!record.label.empty()) {
        auto [first, is_new] = labelled_.try_emplace(record.label, rows);
        if (!is_new && first->second != rows) {
            return fmt::format("    differs from the earlier result \"{}\"\n", record.label);
        }
    }
    const auto& expected = record.expected;
    bool same = rows == expected || result_lines(answer, record.sort, true) == expected ||
                (expected.size() == 1 && hash_line(answer, record.sort) == expected[0]);
    if (same) return {};
    return fmt::format("    expected\n{}    got\n{}", join(expected), join(rows));
}

void Runner::fail(const Record& record, const std::string& problem) {
    ++tally_.failed;
    std::string sql;
    for (char character : record.sql)
        sql += character == '\n' ? std::string("\n    ") : std::string(1, character);
    problems_.push_back(
        fmt::format("{}:{}:\n    {}\n{}\n", record.file, record.line, sql, problem));
}

void Runner::rewrite(const Record& record, const Answer& answer) {
    if (record.file != script_.path || record.fails_on == server_.kind() || answer.timed_out)
        return;
    Rewrite change{record.header, record.block, record.end, script_.lines[record.header], {}};
    bool is_query = answer.returns_rows || !answer.copied_out.empty();
    if (!answer.ok()) {
        bool is_regex = record.message.starts_with('/');
        change.first_line = "statement error " + answer.sqlstate + " " +
                            (is_regex ? record.message : printed(answer.message));
        if (!is_regex || record.has_expected) change.lines = error_lines(answer);
    } else if (is_query) {
        change.first_line = query_line(record, answer);
        auto values = result_lines(answer, record.sort, true);
        bool hashed = script_.hash_threshold && values.size() > script_.hash_threshold;
        change.lines = hashed ? std::vector{hash_line(answer, record.sort)}
                              : result_lines(answer, record.sort, false);
    } else {
        bool counted = record.affected >= 0 && answer.affected >= 0;
        change.first_line =
            counted ? fmt::format("statement count {}", answer.affected) : "statement ok";
    }
    if (!change.lines.empty() || is_query) change.lines.insert(change.lines.begin(), "----");
    rewrites_.push_back(std::move(change));
}

void Runner::save() {
    auto& lines = script_.lines;
    for (auto change = rewrites_.rbegin(); change != rewrites_.rend(); ++change) {
        lines[change->header] = change->first_line;
        lines.erase(lines.begin() + change->block, lines.begin() + change->end);
        lines.insert(lines.begin() + change->block, change->lines.begin(), change->lines.end());
    }
    std::ofstream file(script_.path);
    for (const auto& line : lines) file << line << "\n";
}

}  // namespace aerolith::testing
