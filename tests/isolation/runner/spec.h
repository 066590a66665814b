#pragma once

#include <map>
#include <string>
#include <vector>

namespace aerolith::testing {

/// A parsed file of tests/isolation, whose README.md describes the format: sessions with named steps, and
/// permutations of the steps with their expected results.
struct Spec {
    struct Session {
        std::string name;
        std::string setup;  ///< run silently when the permutation begins
    };
    struct Step {
        std::size_t session;
        std::string sql;
        bool times_out = false;  ///< ends by its own timeout, so it is never reported as waiting
    };
    struct Permutation {
        std::size_t line;  ///< counted from 1
        std::vector<std::string> steps;
        /// The expected lines by heading. A heading is the isolation level or "", followed by " aerolith"
        /// where AerolithDB's result differs.
        std::map<std::string, std::vector<std::string>> expected;
    };

    std::string path;
    std::vector<std::string> setup;
    std::vector<std::string> levels{""};
    std::vector<Session> sessions;
    std::map<std::string, Step> steps;
    std::vector<Permutation> permutations;
    std::vector<std::string> head;  ///< the lines before the first permutation
    /// Comments above each permutation and each heading, kept when the file is rewritten.
    std::map<std::string, std::vector<std::string>> comments;
};

/// Parses a spec file. Throws std::runtime_error with the file and line if it is malformed.
Spec read_spec(const std::string& path);
void write_spec(const Spec& spec);

}  // namespace aerolith::testing
