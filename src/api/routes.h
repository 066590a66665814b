#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "api/http/exchange.h"

namespace aerolith::api {

/// The handler of all methods for a path and the paths below it. The longest matching prefix wins.
struct Route {
    std::string_view prefix;  ///< such as "/api/v1/collections"
    /// Runs on a fiber, concurrently with other requests. A returned error becomes the response; see core/errors.h.
    std::function<Status(Exchange&)> handle;
    /// Set if the handler does not use the gateway; see HttpSite::gateway.
    bool stays_on_loop = false;
};

/// Returns the routes of all protocols. State that they capture is destroyed after the last connection has closed, and
/// while the gateway still works.
std::vector<Route> make_routes();

}  // namespace aerolith::api
