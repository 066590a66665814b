#pragma once

#include <set>
#include <string>
#include <vector>

namespace aerolith::testing {

/// One record of an .slt file: the SQL and its expected result. tests/sql/README.md describes the format.
struct Record {
    enum class Kind {
        kStatement,
        kQuery,
        kRestart,
        kCrash,
        kReconnect,
        kHalt,
        kKeepLeader,
        kReleaseLeader
    };
    enum class Sort { kNone, kRows, kValues };

    /// Returns whether the record's skipif and onlyif lines allow it to run on this server.
    bool runs_on(const std::string& server) const {
        return !skip.contains(server) && (only.empty() || only.contains(server));
    }

    Kind kind = Kind::kStatement;
    std::string file;
    std::size_t line = 0;  ///< of "statement" or "query", counted from 1
    std::set<std::string> skip, only;
    int since = 0;           ///< the first major version of PostgreSQL with the expected result
    std::string fails_on;    ///< the server named by xfail, or empty
    std::string connection;  ///< empty: the first one
    std::string sql;
    std::string copy_data;

    bool expects_error = false;
    std::string sqlstate, message;  ///< empty: any; a message in slashes is a regular expression
    long long affected = -1;        ///< statement count N
    std::string types;              ///< of a query: one letter per column
    Sort sort = Sort::kNone;
    std::string label;

    bool has_expected = false;          ///< a "----" block was written
    std::vector<std::string> expected;  ///< its lines: rows, or DETAIL and HINT of an error
    /// Lines [header, end) of the file hold the record, [block, end) the "----" block (block ==
    /// end: none).
    std::size_t header = 0, block = 0, end = 0;
};

struct Script {
    std::string path;
    std::vector<std::string> lines;
    std::vector<Record> records;
    std::size_t hash_threshold = 0;
};

/// Parses an .slt file. Throws std::runtime_error with the file and line if it is malformed.
Script read_script(const std::string& path);

}  // namespace aerolith::testing
