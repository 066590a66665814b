#include "session/backend/backend.h"
#include "session/catalog_functions/list.h"

namespace aerolith {
namespace {

/// Returns the location of the cursor's current row for WHERE CURRENT OF, or NULL if an outer join found no row in the
/// table.
Result<Value> current_place(Backend& session, const std::vector<Value>& arguments) {
    const auto name = arguments[0].as<std::string_view>();
    const auto table = static_cast<Oid>(arguments[1].as<std::int32_t>());
    const Portal& portal = *TRY(session.portals().find(name));
    const Prepared& query = *portal.statement;
    auto refuse = [&](std::string_view why) {
        return error(SqlState::kInvalidCursorState, "cursor \"{}\" {}", name, why);
    };
    if (query.kind != ast::StatementKind::kSelect) return refuse("is not a SELECT query");
    if (portal.held) return refuse("is held from a previous transaction");
    if (const auto count = std::ranges::count(query.positioned, table); count != 1) {
        const bool locks =
            std::ranges::count(query.tables, TableAccess::kLockRows, &TableUse::access);
        const RelationPtr relation = session.catalog().relation(table);
        return refuse(fmt::format("{} table \"{}\"",
                                  count > 1 ? "has multiple FOR UPDATE/SHARE references to"
                                  : locks   ? "does not have a FOR UPDATE/SHARE reference to"
                                            : "is not a simply updatable scan of",
                                  relation ? relation->name : ""));
    }
    if (!portal.places) return refuse("is not positioned on a row");
    const auto at = std::ranges::find(query.positioned, table) - query.positioned.begin();
    return portal.places->at(static_cast<std::size_t>(at));
}

constexpr CatalogFunction kCursorCalls[] = {{"aerolith.current_of", current_place}};

}  // namespace

std::span<const CatalogFunction> cursor_calls() {
    return kCursorCalls;
}

}  // namespace aerolith
