#include "session/session_function.h"

namespace aerolith {
namespace {

bool is_descendant_of(Oid table, Oid ancestor, const Catalog& catalog) {
    std::set<Oid> seen;
    for (std::vector<Oid> pending{table}; !pending.empty();) {
        const RelationPtr relation = catalog.relation(pending.back());
        pending.pop_back();
        if (!relation) continue;
        for (Oid parent : relation->parents)
            if (seen.insert(parent).second) pending.push_back(parent);
    }
    return seen.contains(ancestor);
}

/// Returns the location of the cursor's current row for WHERE CURRENT OF, or NULL if the row is in another table of
/// the hierarchy or an outer join found none.
Result<Value> current_place(CatalogView& session, Portals& portals,
                            const std::vector<Value>& arguments) {
    const auto name = arguments[0].as<std::string_view>();
    const auto table = oid_at(arguments, 1);
    const Portal& portal = *TRY(portals.find(name));
    const Prepared& query = *portal.statement;
    auto refuse = [&](std::string_view why) {
        return error(SqlState::kInvalidCursorState, "cursor \"{}\" {}", name, why);
    };
    if (query.kind != ast::StatementKind::kSelect) return refuse("is not a SELECT query");
    if (portal.held) return refuse("is held from a previous transaction");
    const std::vector<Oid>& scans = query.positioned;
    const auto has_children = [&](std::size_t i) {
        return i + 1 < scans.size() && scans[i + 1] == kInvalidOid;
    };
    std::size_t count = 0, at = 0;
    for (std::size_t i = 0; i < scans.size() && table != kInvalidOid; ++i) {
        if (scans[i] != table &&
            !(has_children(i) && is_descendant_of(table, scans[i], session.catalog())))
            continue;
        ++count;
        at = i;
    }
    if (count != 1) {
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
    if (has_children(at)) {
        const Value& member = portal.places->at(at + 1);
        if (member.is_null() || static_cast<Oid>(member.as<std::int32_t>()) != table)
            return Value::null({type_oid::kTid});
    }
    return portal.places->at(at);
}

constexpr FunctionSpec kCursorCalls[] = {
    stable_call<current_place>(
        15610, "aerolith.current_of(text, oid) -> tid",
        "Row ID of the table row on which a cursor is positioned; implements WHERE CURRENT OF."),
};

}  // namespace

std::span<const FunctionSpec> cursor_calls() {
    return kCursorCalls;
}

}  // namespace aerolith
