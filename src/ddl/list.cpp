#include "ddl/handlers.h"

namespace aerolith {
namespace {

struct UtilityEntry {
    ast::StatementKind kind;
    UtilityHandler handler;
};

constexpr UtilityEntry kUtilities[] = {
#define AEROLITH_HANDLER(kind, function, tag) {ast::StatementKind::k##kind, function},
#include "ddl/handlers.def"
#undef AEROLITH_HANDLER
};

}  // namespace

UtilityHandler find_utility(ast::StatementKind kind) {
    for (const UtilityEntry& entry : kUtilities) {
        if (entry.kind == kind) return entry.handler;
    }
    return nullptr;
}

}  // namespace aerolith
