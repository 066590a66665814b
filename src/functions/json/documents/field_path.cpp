#include "functions/json/documents/field_path.h"

#include "common/number_spelling.h"

namespace aerolith {
namespace {

std::optional<std::uint32_t> array_position_of(std::string_view name) {
    if (name.size() > 1 && name[0] == '0') return std::nullopt;
    return exact_number<std::uint32_t>(name);
}

}  // namespace

Result<std::vector<FieldPathStep>> parse_field_path(std::string_view text) {
    for (std::vector<FieldPathStep> steps; steps.size() < kMaxDocumentQueryDepth;) {
        const std::string_view name = text.substr(0, text.find('.'));
        steps.push_back({name, array_position_of(name)});
        if (name.size() == text.size()) return steps;
        text.remove_prefix(name.size() + 1);
    }
    return error(SqlState::kStatementTooComplex, "a field path has more than {} steps",
                 kMaxDocumentQueryDepth);
}

Result<std::vector<FieldPathStep>> parse_plain_field_path(std::string_view text) {
    std::vector<FieldPathStep> steps = TRY(parse_field_path(text));
    for (const FieldPathStep& step : steps)
        if (step.name.empty() || step.name[0] == '$')
            return error(SqlState::kInvalidParameterValue, "invalid field path \"{}\"", text)
                .detail("A field name must not be empty or begin with \"$\".");
    return steps;
}

}  // namespace aerolith
