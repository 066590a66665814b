#include "session/feature.h"

namespace aerolith {

Result<std::string> execute_create_database(const ast::Statement& statement,
                                            SessionContext& session);

Feature database_copy_feature() {
    return {.statements = {
                {ast::StatementKind::kCreateDatabase, with_components<execute_create_database>}}};
}

}  // namespace aerolith
