#include "plpgsql/extra_checks.h"
#include "common/name_list.h"
#include "functions/text/text_functions.h"

namespace aerolith::plpgsql {

Result<unsigned> parse_extra_checks(std::string_view setting, std::string_view value) {
    constexpr std::string_view kNames[] = {"shadowed_variables", "too_many_rows",
                                           "strict_multi_assignment"};
    std::string words;
    lower_text(value, words);
    if (words == "all" || words == "none") return words == "all" ? ~0u : 0u;
    unsigned checks = 0;
    for (const std::string_view word : split_names(words)) {
        const auto* found = std::ranges::find(kNames, word);
        if (found == std::end(kNames))
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for parameter \"{}\": \"{}\"", setting, value)
                .detail(word == "all" || word == "none"
                            ? fmt::format(
                                  "Key word \"{}\" cannot be combined with other key words.", word)
                            : fmt::format("Unrecognized key word: \"{}\".", word));
        checks |= 1u << (found - kNames);
    }
    return checks;
}

}  // namespace aerolith::plpgsql
