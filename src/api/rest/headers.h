#pragma once

#include <map>

#include "api/rest/query.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// The valid entries of a Prefer header (RFC 7240).
struct Preferences {
    std::map<std::string, std::string, std::less<>> values;

    /// Returns the value of a preference, or an empty string.
    std::string_view operator[](std::string_view name) const;
    /// Returns the value of the header Preference-Applied.
    std::string applied() const;
};

/// Parses a Prefer header. An invalid entry is skipped, or fails with PGRST122 under handling=strict.
Result<Preferences> parse_preferences(std::string_view header);
/// Returns the PGRST122 error for the preferences in `list`.
Error invalid_preferences(std::string_view list);

/// The format of a response.
struct Representation {
    enum class Format : std::uint8_t { kJson, kObject, kCsv, kGeoJson, kRaw };
    Format format = Format::kJson;
    bool strips_nulls = false;
    std::string content_type;
    Sql explain;  ///< the EXPLAIN prefix, if the client requested the plan
    schema::MediaHandler
        handler;  ///< for kRaw; has no aggregate if the called function returns the body
};

/// Chooses a representation for an Accept header. `handlers` take precedence over the built-in formats, in their
/// order. Fails with PGRST107.
Result<Representation> negotiate(std::string_view accept,
                                 std::span<const schema::MediaHandler> handlers);

/// Returns the intersection of `range` and a Range header. A header in another syntax has no effect (RFC 9110). Fails
/// with PGRST103.
Result<RowRange> restrict_range(RowRange range, std::string_view header);

}  // namespace aerolith::api::rest
