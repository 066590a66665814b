#include "ddl/handlers.h"

namespace aerolith {
namespace {

template <class Node, Result<std::string> (*handler)(const Node&, StatementContext&)>
Result<std::string> call_handler(const ast::Statement& statement, StatementContext& context) {
    return handler(statement.as<Node>(), context);
}

constexpr std::pair<ast::StatementKind, UtilityHandler> kUtilities[] = {
#define AEROLITH_HANDLER(kind, function, tag) \
    {ast::StatementKind::k##kind, call_handler<ast::kind##Statement, function>},
#include "ddl/handlers.def"
#undef AEROLITH_HANDLER
};

}  // namespace

UtilityHandler find_utility(ast::StatementKind kind) {
    for (const auto& [each, handler] : kUtilities)
        if (each == kind) return handler;
    return nullptr;
}

}  // namespace aerolith
