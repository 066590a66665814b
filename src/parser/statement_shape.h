#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace aerolith {

/// A statement without its constants: what pg_stat_statements counts by.
struct StatementShape {
    /// So much of a statement is shown.
    static constexpr std::size_t kShownBytes = 4096;

    /// In bytes from the statement's begin.
    struct Constant {
        std::uint32_t begin, end;
    };

    /// Equal where only constants, parameters, space, comments and the case of words differ; the same
    /// on all nodes of one version. Never 0, but of what was not parsed.
    std::uint64_t fingerprint = 0;
    std::span<const Constant> constants;  ///< of what is shown; lives as long as the syntax tree
    std::uint32_t parameters = 0;         ///< the highest number of one

    /// The statement with $1, $2 ... for its constants. No string of it is in there, so no password.
    std::string normalize(std::string_view statement) const;
};

}  // namespace aerolith
