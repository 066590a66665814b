#pragma once

#include <map>
#include <span>
#include <string>

#include "common/result.h"

namespace aerolith {

/// The URI of a changefeed's sink. It can contain secrets, so messages and views may use only shown().
struct SinkAddress {
    std::string scheme;    ///< kafka, http, https, file or s3
    std::string location;  ///< the text between "://" and the parameters
    /// The decoded parameters. They follow '#' in a webhook's URL, and '?' in the others.
    std::map<std::string, std::string> parameters;

    /// Fails with 22023 if the URI is malformed or has an unknown scheme.
    static Result<SinkAddress> parse(std::string_view uri);

    bool is_webhook() const { return scheme == "http" || scheme == "https"; }
    std::string url() const { return scheme + "://" + location; }
    /// Returns the URI without its parameters, and for a webhook without credentials, path and query.
    std::string shown() const;
    /// Fails with 22023 if there is a parameter that is not in `known`.
    Status check_parameters(std::span<const std::string_view> known) const;
};

}  // namespace aerolith
