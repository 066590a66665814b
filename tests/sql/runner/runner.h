#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/connection.h"
#include "harness/suite.h"
#include "sql/runner/script.h"
#include "sql/runner/test_database.h"

namespace aerolith::testing {

/// Runs .slt files against one server, each in a new database.
class Runner {
  public:
    /// With `update`, rewrites the files' expected results to the server's results.
    Runner(Server& server, bool update) : server_(server), update_(update) {}

    /// Runs one file. Prints a summary line, followed by the failures.
    Tally run(const std::string& path);

  private:
    void run_records();
    /// Waits until the server either accepts a connection or has exited; returns true in the first case.
    bool server_survived();
    Connection& connection(const std::string& name);
    void run_record(const Record& record);
    void check(const Record& record, const Answer& answer);
    /// These return how the answer differs from the record's expectation, or an empty string if it matches.
    std::string mismatch(const Record& record, const Answer& answer);
    std::string error_mismatch(const Record& record, const Answer& answer);
    std::string rows_mismatch(const Record& record, const Answer& answer);
    void command(const Record& record);
    void fail(const Record& record, const std::string& problem);
    void rewrite(const Record& record, const Answer& answer);
    void save();

    Server& server_;
    bool update_;
    Script script_;
    std::optional<TestDatabase> database_;
    std::map<std::string, std::unique_ptr<Connection>> connections_;
    std::map<std::string, std::vector<std::string>> labelled_;
    std::vector<std::string> problems_;
    Tally tally_;
    int expected_failures_ = 0;
    bool lost_ = false;
    /// An edit in update mode. It replaces the lines [block, end) and the first line of the record at
    /// `header`.
    struct Rewrite {
        std::size_t header, block, end;
        std::string first_line;
        std::vector<std::string> lines;
    };
    std::vector<Rewrite> rewrites_;
};

}  // namespace aerolith::testing
