#include "api/http/exchange.h"

#include "api/core/errors.h"

namespace aerolith::api {

std::string_view Request::header(std::string_view name) const {
    for (const auto& [key, value] : headers)
        if (key == name) return value;
    return {};
}

Status Exchange::reject(int status, const Error& error) {
    return respond(status, error_json(error));
}

}  // namespace aerolith::api
