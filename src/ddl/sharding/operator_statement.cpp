#include "ddl/sharding/operator_statement.h"

#include <cctype>

#include "ddl/access/authorize.h"
#include "ddl/statement_context.h"

namespace aerolith {

static std::string without_case_and_spaces(std::string_view text) {
    std::string plain;
    for (const char each : text) {
        const auto c = static_cast<unsigned char>(each);
        if (!std::isspace(c)) plain += static_cast<char>(std::tolower(c));
    }
    return plain;
}

bool is_operator_statement(StatementContext& context, std::string_view start) {
    return is_superuser(context) && without_case_and_spaces(context.local_client_statement())
                                        .starts_with(without_case_and_spaces(start));
}

}  // namespace aerolith
