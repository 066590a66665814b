#include "parser/ast/cursor.h"
#include "session/run/prepare.h"
#include "session/run/queries.h"
#include "session/run/statement_runner.h"
#include "session/state/portals.h"
#include "session/statements/session_statements.h"

namespace aerolith {

Result<std::string> execute_declare_cursor(const ast::Statement& syntax, std::string_view text,
                                           SessionContext& session, StatementRunner& runner,
                                           PortalRunner& cursors) {
    const auto& statement = syntax.as<ast::DeclareCursorStatement>();
    if (statement.query->into)
        return Error(SqlState::kSyntaxError, "SELECT ... INTO is not allowed here");
    if (statement.scroll && statement.no_scroll)
        return Error(SqlState::kInvalidCursorDefinition,
                     "cannot specify both SCROLL and NO SCROLL");
    if (!statement.hold && !session.in_transaction_block()) {
        return Error(SqlState::kNoActiveSqlTransaction,
                     "DECLARE CURSOR can only be used in transaction blocks");
    }
    if (cursors.portals().contains(statement.name))
        return error(SqlState::kDuplicateCursor, "cursor \"{}\" already exists", statement.name);
    const RawStatement raw{.statement = {session.frame().utility->statement, statement.query},
                           .kind = statement.query->kind,
                           .shape = {.hints = session.frame().utility->shape.hints}};
    const Embedding from = session.frame().embedding;
    const std::span<const Value> given = session.frame().parameters;
    auto portal = std::make_shared<Portal>();
    portal->statement = TRY(from.names ? runner.planner().prepare_embedded(raw, "", *from.names)
                                       : runner.planner().prepare(raw, "", types_of(given), false));
    portal->parameters = from.values ? *from.values : std::vector(given.begin(), given.end());
    if (changes_rows(*portal->statement))
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE CURSOR must not contain data-modifying statements in WITH");
    portal->name = statement.name;
    portal->declaration = session.frame().utility->statement;
    portal->statement->declaration = text;
    portal->statement->query_string = session.frame().query_string;
    portal->is_cursor = portal->is_positioned = true;
    portal->holdable = statement.hold;
    portal->scrollable = statement.scroll;
    portal->no_scroll = statement.no_scroll;
    if (statement.binary) portal->formats = {ValueFormat::kBinary};
    if (statement.scroll && !statement.query->locking.empty()) {
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE SCROLL CURSOR ... FOR UPDATE is not supported")
            .detail("Scrollable cursors must be READ ONLY.");
    }
    if (statement.hold && !statement.query->locking.empty()) {
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE CURSOR WITH HOLD ... FOR UPDATE is not supported")
            .detail("Holdable cursors must be READ ONLY.");
    }
    portal->creation_time = session.eval().clock_time();
    TRY(cursors.open_cursor(*portal));
    portal->statement->raw.reset();
    portal->statement->variables = nullptr;
    cursors.portals().add(std::move(portal));
    return std::string("DECLARE CURSOR");
}

namespace {

/// The effect of FETCH on a materialized result: the rows that it passes and the final position.
struct Movement {
    std::uint64_t first = 0, count = 0;  // rows, from 1
    int step = 1;
    std::uint64_t place = 0;
};

Movement single_row(std::int64_t target, std::uint64_t size) {
    if (target < 1) return {0, 0, 1, 0};
    auto row = static_cast<std::uint64_t>(target);
    return row > size ? Movement{0, 0, 1, size + 1} : Movement{row, 1, 1, row};
}

Movement movement_of(const ast::FetchStatement& statement, std::uint64_t size,
                     std::uint64_t place) {
    using Direction = ast::FetchDirection;
    std::int64_t count = statement.count;
    auto here = static_cast<std::int64_t>(place), rows = static_cast<std::int64_t>(size);
    switch (statement.direction) {
        case Direction::kAbsolute:
            return single_row(count >= 0 ? count : std::max<std::int64_t>(0, rows + 1 + count),
                              size);
        case Direction::kRelative:
            return single_row(here + std::min(count, rows + 1), size);
        default:
            break;
    }
    bool backward = statement.direction == Direction::kBackward;
    if (count == 0)
        return place >= 1 && place <= size ? single_row(here, size) : Movement{0, 0, 1, place};
    if (count < 0) {
        backward = !backward;
        count = -count;
    }
    bool all = count == ast::FetchStatement::kAll;
    if (backward) {
        std::int64_t passed = all ? here - 1 : std::min(count, here - 1);
        std::uint64_t end = all || count > here - 1 ? 0 : static_cast<std::uint64_t>(here - count);
        return {place - 1, static_cast<std::uint64_t>(std::max<std::int64_t>(0, passed)), -1, end};
    }
    std::int64_t left = rows - here;
    std::int64_t passed = std::max<std::int64_t>(0, all ? left : std::min(count, left));
    return {place + 1, static_cast<std::uint64_t>(passed), 1,
            all || count > left ? size + 1 : place + static_cast<std::uint64_t>(count)};
}

/// The formats of a protocol-level portal apply only to Execute, not to FETCH.
std::span<const ValueFormat> formats_of_fetch(const Portal& portal) {
    return portal.is_cursor ? std::span<const ValueFormat>(portal.formats)
                            : std::span<const ValueFormat>();
}

/// Executes any FETCH or MOVE of a scrollable cursor on its materialized result. Returns the row count.
Result<std::uint64_t> fetch_from_rows(const ast::FetchStatement& statement, Portal& portal,
                                      Client& client) {
    TRY(portal.materialize());
    const Movement movement = movement_of(statement, portal.rows->size(), portal.position);
    portal.rows->move_to(movement.place);
    portal.position = movement.place;
    portal.is_at_end = movement.place > portal.rows->size();
    if (!statement.is_move) {
        const auto formats = formats_of_fetch(portal);
        TRY(client.describe_rows(portal.statement->fields, formats));
        TRY(portal.rows->send(movement.first, movement.step, movement.count, [&](Chunk& rows) {
            return client.send_rows(portal.pass(rows), formats);
        }));
    }
    portal.places.reset();
    if (!portal.statement->positioned.empty() && movement.place >= 1 &&
        movement.place <= portal.rows->size())
        TRY(portal.rows->send(movement.place, 1, 1, [&](Chunk& row) {
            portal.pass(row);
            return Status();
        }));
    return movement.count;
}

/// A movement that needs no earlier row.
struct Advance {
    std::uint64_t skipped = 0, returned = 0;
};

/// Returns nullopt if the statement moves backward or reads the current row again.
std::optional<Advance> advance_of(const ast::FetchStatement& statement, const Portal& portal) {
    using enum ast::FetchDirection;
    const bool is_backward = statement.direction == kBackward;
    const bool rewinds = is_backward
                             ? statement.is_move && statement.count == ast::FetchStatement::kAll
                             : statement.direction == kAbsolute && statement.count == 0;
    if (rewinds || statement.count == 0) {
        if (portal.position == 0 || (portal.is_at_end && !rewinds)) return Advance{};
        return std::nullopt;
    }
    if (is_backward != (statement.count < 0)) return std::nullopt;
    const auto count = static_cast<std::uint64_t>(std::abs(statement.count));
    if (statement.direction == kRelative) return Advance{count - 1, 1};
    if (statement.direction != kAbsolute) return Advance{0, count};
    if (count + portal.is_at_end <= portal.position) return std::nullopt;
    return portal.is_at_end ? Advance{} : Advance{count - portal.position - 1, 1};
}

/// Moves forward by up to `wanted` rows, and sends them unless `client` is null. Returns their number.
Result<std::uint64_t> pass_rows(Portal& portal, std::uint64_t wanted, CatalogView& session,
                                Client* client) {
    std::uint64_t moved = 0;
    while (moved < wanted) {
        TRY(session.eval().check_interrupts());
        Chunk rows = TRY(portal.fetch(std::min<std::uint64_t>(wanted - moved, kVectorSize)));
        if (rows.size == 0) break;
        moved += rows.size;
        if (client) TRY(client->send_rows(rows, formats_of_fetch(portal)));
    }
    return moved;
}

/// Executes FETCH or MOVE, and returns the row count of its command tag.
Result<std::uint64_t> move_cursor(const ast::FetchStatement& statement, Portal& portal,
                                  CatalogView& session, Client& client) {
    if (const std::optional<Advance> advance = advance_of(statement, portal)) {
        if (!statement.is_move)
            TRY(client.describe_rows(portal.statement->fields, formats_of_fetch(portal)));
        TRY(pass_rows(portal, advance->skipped, session, nullptr));
        return pass_rows(portal, advance->returned, session, statement.is_move ? nullptr : &client);
    }
    // MOVE 0 only reports that the cursor is on a row.
    if (statement.is_move && statement.count == 0 &&
        statement.direction != ast::FetchDirection::kAbsolute)
        return std::uint64_t{1};
    if (portal.scrollable) return fetch_from_rows(statement, portal, client);
    return Error(SqlState::kObjectNotInPrerequisiteState, "cursor can only scan forward")
        .hint("Declare it with SCROLL option to enable backward scan.");
}

/// A protocol-level portal can also be used as a cursor. The first FETCH starts it.
Status start_portal(Portal& portal, PortalRunner& cursors) {
    if (portal.is_cursor || portal.run || portal.done) return {};
    if (!portal.statement->is_query || !portal.statement->returns_rows)
        return Error(SqlState::kInternalError, "unsupported portal strategy");
    return cursors.open_cursor(portal);
}

}  // namespace

Result<std::string> execute_fetch(const ast::Statement& syntax, CatalogView& session,
                                  PortalRunner& cursors, Client& client) {
    const auto& statement = syntax.as<ast::FetchStatement>();
    PortalPtr portal = TRY(cursors.portals().find(statement.cursor));
    TRY(start_portal(*portal, cursors));
    const std::uint64_t moved = TRY(move_cursor(statement, *portal, session, client));
    return fmt::format("{} {}", statement.is_move ? "MOVE" : "FETCH", moved);
}

Result<std::string> execute_close(const ast::Statement& syntax, Portals& portals) {
    const auto& statement = syntax.as<ast::ClosePortalStatement>();
    if (statement.name.empty()) {
        portals.close_cursors();
        return std::string("CLOSE CURSOR ALL");
    }
    TRY(portals.close_cursor(statement.name));
    return std::string("CLOSE CURSOR");
}

}  // namespace aerolith
