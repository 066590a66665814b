#include "executor/expression/concealed_errors.h"

#include <algorithm>

namespace aerolith {
namespace {

bool has_code_prefix(const Error& failure, std::initializer_list<std::string_view> prefixes) {
    return std::ranges::any_of(prefixes, [&](std::string_view prefix) {
        return code_of(failure.diagnostic()).starts_with(prefix);
    });
}

}  // namespace

bool is_operational_failure(const Error& failure) {
    return has_code_prefix(failure, {"08", "25", "40", "53", "55P03", "57", "58", "72"});
}

std::optional<Error> without_values(const Error& failure) {
    const Diagnostic& full = failure.diagnostic();
    // RAISE can pair any SQLSTATE with any text.
    if (full.reason == ErrorReason::kRaised) return std::nullopt;
    // Within a function, dynamic SQL can make even the name of an object depend on a value.
    const bool only_names_objects =
        full.context.empty() &&
        has_code_prefix(failure, {"21", "22001", "22012", "23", "27", "42501", "44"});
    if (!only_names_objects && !is_operational_failure(failure)) return std::nullopt;
    return Error(full.state, full.message)
        .because(full.reason)
        .severity(full.severity)
        .table(full.schema_name, full.table_name)
        .column(full.column_name)
        .data_type(full.data_type_name)
        .constraint(full.constraint_name);
}

}  // namespace aerolith
