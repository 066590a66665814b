#include "api/routes.h"

#include "api/sql/sql_route.h"

namespace aerolith::api {

std::vector<Route> make_routes([[maybe_unused]] Gateway& gateway) {
    std::vector<Route> routes;
    routes.push_back({"/api/v1/sql", handle_sql_request});
    return routes;
}

}  // namespace aerolith::api
