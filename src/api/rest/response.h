#pragma once

#include "api/core/json.h"
#include "api/http/exchange.h"

namespace aerolith::api::rest {

/// A complete response. It is built before the transaction commits, and sent afterwards.
struct Response {
    int status = 200;
    std::string body;
    std::string content_type{kJsonType};
    NamedValues headers;

    /// Adds headers that SQL code has chosen, from a JSON object of strings. They replace Content-Type, Content-Range
    /// and Location. Returns false if the object is invalid or has a header that controls the connection.
    bool add_headers(const Json& object);
    /// Sets the status that SQL code has chosen. Returns false unless it is a number from 200 to 599.
    bool set_status(std::string_view text);
    Status send(Exchange& exchange) const;
};

/// Responds with an error that has one of PostgREST's codes, or the SQLSTATE 'PGRST' of RAISE. Returns any other error.
Status send_error(Exchange& exchange, Error failure);

}  // namespace aerolith::api::rest
