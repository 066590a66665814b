#include "api/routes.h"

namespace aerolith::api {

std::vector<Route> make_routes([[maybe_unused]] Gateway& gateway) {
    std::vector<Route> routes;
    return routes;
}

}  // namespace aerolith::api
