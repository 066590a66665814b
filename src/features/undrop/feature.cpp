#include "session/feature.h"

namespace aerolith {

Result<std::string> execute_undrop(const ast::Statement& statement, std::string_view text,
                                   Backend& session, Client& client);

Feature undrop_feature() {
    return {.statements = {{ast::StatementKind::kUndrop, execute_undrop}}};
}

}  // namespace aerolith
