#pragma once

#include "api/core/json.h"
#include "api/graphql/operation_cache.h"
#include "api/sessions/gateway.h"

namespace aerolith::api::graphql {

/// The parameters of a request, which are the same over HTTP and WebSocket.
struct OperationRequest {
    std::string query, operation_name;
    Json variables;

    /// Reads the members query, operationName and variables. Fails with 22023 if one has the wrong type.
    static Result<OperationRequest> from_json(Json object);
};

struct PreparedOperation {
    PlanPtr plan;
    Variables variables;
};

/// Parses, validates and compiles a request for the role of `session`. Error positions refer to `request.query`.
Result<PreparedOperation> prepare_operation(OperationCache& cache, const Gateway& gateway,
                                            SqlSession& session, const OperationRequest& request);

/// Runs a query or a mutation in one transaction, and returns the response. A failure changes nothing.
Result<std::string> execute_operation(PreparedOperation operation, SqlSession& session);

/// Returns the response for an error of execute_operation().
std::string execution_failure(const Error& error);

/// Returns whether `request` selects a subscription. Needs no session, and may fail for an invalid document.
Result<bool> is_subscription(const OperationRequest& request);

}  // namespace aerolith::api::graphql
