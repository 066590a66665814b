#include "session/feature.h"

namespace aerolith {

Result<std::string> execute_undrop(const ast::Statement& statement, Backend& session,
                                   Client& client);

Feature undrop_feature() {
    return {.statements = {{ast::StatementKind::kUndrop, with_components<execute_undrop>}}};
}

}  // namespace aerolith
