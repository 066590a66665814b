#pragma once

#include <string>

#include "common/error.h"

namespace aerolith::api::rest {

/// One of PostgREST's error codes, with its HTTP status and the nearest SQLSTATE.
struct ErrorCode {
    int number;
    int status;
    SqlState state;
};

inline constexpr ErrorCode kErrorCodes[] = {
    {100, 400, SqlState::kSyntaxError},
    {101, 405, SqlState::kFeatureNotSupported},
    {102, 400, SqlState::kInvalidTextRepresentation},
    {103, 416, SqlState::kInvalidRowCountInLimitClause},
    {105, 405, SqlState::kInvalidColumnReference},
    {106, 406, SqlState::kInvalidSchemaName},
    {107, 406, SqlState::kFeatureNotSupported},
    {108, 400, SqlState::kUndefinedTable},
    {109, 400, SqlState::kInvalidColumnReference},
    {111, 500, SqlState::kInvalidParameterValue},
    {112, 500, SqlState::kInvalidParameterValue},
    {114, 400, SqlState::kInvalidParameterValue},
    {115, 400, SqlState::kInvalidParameterValue},
    {116, 406, SqlState::kCardinalityViolation},
    {117, 405, SqlState::kFeatureNotSupported},
    {118, 400, SqlState::kInvalidColumnReference},
    {120, 400, SqlState::kSyntaxError},
    {121, 500, SqlState::kInvalidParameterValue},
    {122, 400, SqlState::kInvalidParameterValue},
    {123, 400, SqlState::kGroupingError},
    {124, 400, SqlState::kCardinalityViolation},
    {125, 404, SqlState::kUndefinedObject},
    {127, 400, SqlState::kFeatureNotSupported},
    {128, 400, SqlState::kWrongObjectType},
    {200, 400, SqlState::kUndefinedObject},
    {201, 300, SqlState::kAmbiguousAlias},
    {202, 404, SqlState::kUndefinedFunction},
    {203, 300, SqlState::kAmbiguousFunction},
    {204, 400, SqlState::kUndefinedColumn},
    {205, 404, SqlState::kUndefinedTable},
};

/// Returns the error with the code "PGRST<Number>". A number that kErrorCodes lacks does not compile.
template <int Number>
Error pgrst(std::string message) {
    constexpr SqlState kState = [] {
        const ErrorCode* code = kErrorCodes;
        while (code->number != Number) ++code;
        return code->state;
    }();
    Error result(kState, std::move(message));
    result.diagnostic().custom_code = "PGRST" + std::to_string(Number);
    return result;
}

}  // namespace aerolith::api::rest
