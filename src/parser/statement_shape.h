#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace aerolith {

/// Identifies a statement regardless of its constants. pg_stat_statements groups statements by this.
struct StatementShape {
    /// Only this many leading bytes of a statement are displayed.
    static constexpr std::size_t kShownBytes = 4096;

    /// The byte range of a constant, relative to the start of the statement.
    struct Constant {
        std::uint32_t begin, end;
    };

    /// A hash that ignores constants, parameters, whitespace, comments and the case of unquoted words. It is the same
    /// on all nodes that run the same version. 0 only if the statement was not parsed.
    std::uint64_t fingerprint = 0;
    /// The fingerprint of the query inside an EXPLAIN statement, and otherwise 0.
    std::uint64_t explained_fingerprint = 0;
    /// The content of the first comment that begins with a plus sign, before or within the statement.
    std::string hints = {};
    /// The constants that start within kShownBytes. Stored in the syntax tree's arena.
    std::span<const Constant> constants = {};
    std::uint32_t parameters = 0;  ///< The highest parameter number ($n) in the statement.

    /// Returns `statement`, truncated to kShownBytes, with each constant replaced by $n, numbered after the existing
    /// parameters. The result contains no string literals and therefore no passwords.
    std::string normalize(std::string_view statement) const;
};

}  // namespace aerolith
