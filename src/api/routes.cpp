#include "api/routes.h"

#include "api/collections/http_handler.h"
#include "api/graphql/endpoint.h"
#include "api/rest/handler.h"
#include "api/sql/sql_route.h"

namespace aerolith::api {

std::vector<Route> make_routes() {
    return {{"/api/v1/collections", collections::handle_request},
            {"/api/v1/sql", handle_sql_request},
            {"/api/v1/rest", rest::handle_request},
            {"/rest/v1", rest::handle_request},  // the path that supabase-js requests
            {"/api/v1/openapi.json", rest::handle_openapi},
            graphql::make_route()};
}

}  // namespace aerolith::api
