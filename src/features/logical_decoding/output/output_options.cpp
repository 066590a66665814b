#include "features/logical_decoding/output/output_options.h"

#include <set>

#include "common/number_spelling.h"
#include "ddl/errors.h"
#include "types/boolean/boolean.h"

namespace aerolith {

Result<bool> OutputOption::boolean() const {
    const std::optional<bool> truth = value ? parse_boolean_word(*value) : true;
    if (!truth) return bad_value();
    return *truth;
}

std::optional<std::int64_t> OutputOption::integer() const {
    if (!value) return std::nullopt;
    return exact_number(*value);
}

Error OutputOption::bad_value(SqlState state) const {
    return error(state, "could not parse value \"{}\" for parameter \"{}\"", value.value_or(""),
                 name);
}

Error OutputOption::unknown() const {
    return error(SqlState::kInvalidParameterValue, "option \"{}\" = \"{}\" is unknown", name,
                 value.value_or("(null)"));
}

Status check_distinct_options(const OutputOptions& options) {
    std::set<std::string_view> names;
    for (const OutputOption& option : options)
        if (!names.insert(option.name).second) return conflicting_options();
    return {};
}

}  // namespace aerolith
