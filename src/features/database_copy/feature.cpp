#include "session/feature.h"

namespace aerolith {

Result<std::string> execute_create_database(const ast::Statement& statement, std::string_view text,
                                            Backend& session, Client& client);

Feature database_copy_feature() {
    return {.statements = {{ast::StatementKind::kCreateDatabase, execute_create_database}}};
}

}  // namespace aerolith
