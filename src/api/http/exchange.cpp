#include "api/http/exchange.h"

#include "api/core/errors.h"

namespace aerolith::api {

std::string_view Request::header(std::string_view name) const {
    for (const auto& [key, value] : headers)
        if (key == name) return value;
    return {};
}

std::optional<std::string_view> Request::parameter(std::string_view name) const {
    for (const auto& [key, value] : query)
        if (key == name) return value;
    return std::nullopt;
}

Status Exchange::reject(int status, const Error& error) {
    return respond(status, error_json(error));
}

}  // namespace aerolith::api
