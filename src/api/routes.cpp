#include "api/routes.h"

#include "api/collections/http_handler.h"
#include "api/console/console.h"
#include "api/graphql/endpoint.h"
#include "api/rest/handler.h"
#include "api/sql/sql_route.h"

namespace aerolith::api {

std::vector<Route> make_routes([[maybe_unused]] Gateway& gateway) {
    std::vector<Route> routes;
    routes.push_back({"/api/v1/collections", collections::handle_request});
    routes.push_back({"/api/v1/sql", handle_sql_request});
    routes.push_back({"/api/v1/rest", rest::handle_request});
    routes.push_back({"/api/v1/openapi.json", rest::handle_openapi});
    routes.push_back(graphql::make_route());
    routes.push_back(make_console_route());
    return routes;
}

}  // namespace aerolith::api
