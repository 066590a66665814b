#pragma once

#include "api/routes.h"

namespace aerolith::api {

/// Serves /console: the static files of the SQL editor and the collection browser. They need no login,
/// because the page is an ordinary client of the API.
Status serve_console_file(Exchange& exchange);

}  // namespace aerolith::api
