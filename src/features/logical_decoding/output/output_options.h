#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// An option of an output plugin or of a replication command.
struct OutputOption {
    std::string name;
    std::optional<std::string> value;

    /// Returns the value as a Boolean, and true if there is no value. Fails with bad_value().
    Result<bool> boolean() const;
    /// Returns the value as an integer, or nullopt if it is missing or malformed.
    std::optional<std::int64_t> integer() const;
    /// Returns the error for a malformed value.
    Error bad_value(SqlState state = SqlState::kInvalidParameterValue) const;
    /// Returns the error (22023) for an option that the plugin does not have.
    Error unknown() const;
};

using OutputOptions = std::vector<OutputOption>;

/// Fails with 42601 if two options have the same name.
Status check_distinct_options(const OutputOptions& options);

}  // namespace aerolith
