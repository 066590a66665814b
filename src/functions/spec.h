#pragma once

#include "functions/function.h"

namespace aerolith {

/// Defines an immutable, strict function that implements an operator or a cast and therefore needs no example.
constexpr FunctionSpec internal(Oid oid, std::string_view signature, ScalarKernel kernel,
                                std::string_view summary = {}) {
    return {.oid = oid, .signature = signature, .summary = summary, .kernel = kernel};
}

/// Defines an immutable, strict function that is documented in the reference manual.
constexpr FunctionSpec function(Oid oid, std::string_view signature, ScalarKernel kernel,
                                std::string_view summary, FunctionSpec::Example example = {}) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .example = example,
            .kernel = kernel};
}

constexpr FunctionSpec stable(FunctionSpec spec) {
    spec.volatility = Volatility::kStable;
    return spec;
}

/// Marks `spec` as stable and dependent only on the format settings, so any thread or node that has those settings can
/// evaluate it.
constexpr FunctionSpec format_dependent(FunctionSpec spec) {
    spec.format_dependent = true;
    return stable(spec);
}

// NOLINTNEXTLINE(readability-identifier-naming): volatile is a keyword
constexpr FunctionSpec volatile_(FunctionSpec spec) {
    spec.volatility = Volatility::kVolatile;
    return spec;
}

/// Marks `spec` as volatile and as sharing state with other calls in the same statement (see FunctionSpec::in_turn).
constexpr FunctionSpec in_turn(FunctionSpec spec) {
    spec.in_turn = true;
    return volatile_(spec);
}

/// Marks `spec` as not strict: its kernel handles NULL arguments itself.
constexpr FunctionSpec on_null(FunctionSpec spec) {
    spec.nulls = Nulls::kCalled;
    return spec;
}

}  // namespace aerolith
