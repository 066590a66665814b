#include "session/state/portals.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

bool is_running(const Portal& portal) {
    return portal.run && portal.run->is_running();
}

}  // namespace

Result<PreparedPtr> PreparedStatements::find(std::string_view name) const {
    if (const auto found = statements_.find(name); found != statements_.end()) return found->second;
    if (name.empty())
        return Error(SqlState::kInvalidSqlStatementName,
                     "unnamed prepared statement does not exist");
    return error(SqlState::kInvalidSqlStatementName, "prepared statement \"{}\" does not exist",
                 name)
        .because(ErrorReason::kUnknownStatement);
}

Status PreparedStatements::check_unused(std::string_view name) const {
    if (name.empty() || !statements_.contains(name)) return {};
    return error(SqlState::kDuplicatePreparedStatement, "prepared statement \"{}\" already exists",
                 name);
}

Result<PortalPtr> Portals::find(std::string_view name, std::string_view noun) const {
    if (const auto found = portals_.find(name); found != portals_.end()) return found->second;
    return error(SqlState::kInvalidCursorName, "{} \"{}\" does not exist", noun, name);
}

void Portals::add(PortalPtr portal) {
    portal->number = ++last_number_;
    portals_.insert_or_assign(portal->name, portal);
}

void Portals::close(std::string_view name) {
    if (const auto found = portals_.find(name); found != portals_.end()) portals_.erase(found);
}

Status Portals::close_cursor(std::string_view name) {
    if (is_running(*TRY(find(name))))
        return error(SqlState::kInvalidCursorState, "cannot drop active portal \"{}\"", name);
    close(name);
    return {};
}

void Portals::close_cursors() {
    std::erase_if(portals_, [](const auto& entry) {
        return entry.second->is_cursor && !is_running(*entry.second);
    });
}

void Portals::close_after(std::uint64_t number) {
    std::erase_if(portals_, [&](const auto& entry) {
        return !entry.second->held && entry.second->number > number;
    });
}

void Portals::close_unholdable() {
    std::erase_if(portals_,
                  [](const auto& entry) { return !entry.second->held && !entry.second->holdable; });
}

Status Portals::hold_cursors(SessionContext& session) {
    // The query of a cursor can declare and close others.
    const auto is_waiting = [](const auto& entry) {
        return entry.second->holdable && !entry.second->held;
    };
    for (;;) {
        const auto next = std::ranges::find_if(portals_, is_waiting);
        if (next == portals_.end()) return {};
        const PortalPtr portal = next->second;
        if (!portal->rows) portal->rows = session.new_cursor_rows();
        TRY(portal->materialize());
        portal->held = true;
    }
}

}  // namespace aerolith
