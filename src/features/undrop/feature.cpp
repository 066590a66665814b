#include "session/feature.h"

namespace aerolith {

Result<std::string> execute_undrop(const ast::Statement& statement, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities);

Feature undrop_feature() {
    return {.statements = {{ast::StatementKind::kUndrop, with_components<execute_undrop>}}};
}

}  // namespace aerolith
