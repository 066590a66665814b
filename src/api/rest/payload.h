#pragma once

#include <set>
#include <span>

#include "api/core/json.h"

namespace aerolith::api::rest {

/// The rows or function arguments of a request.
struct Payload {
    Json rows = Json::array();   ///< an array of objects
    std::set<std::string> keys;  ///< the members to use; a row may lack some
    bool is_text =
        false;  ///< whether strings are in the text format of SQL, even for the JSON types
};

/// Parses a body in JSON, CSV or form encoding. `type` is the media type in lower case, without parameters. If
/// `columns` is empty, all rows must have the same keys. Fails with PGRST102, 22021 or 54001.
Result<Payload> parse_payload(std::string_view type, std::string_view body,
                              std::span<const std::string> columns);
/// Returns a payload of one row, which keeps repeated names.
Payload payload_of(std::span<const std::pair<std::string, std::string>> values);

}  // namespace aerolith::api::rest
