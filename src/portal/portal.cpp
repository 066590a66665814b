#include "portal/portal.h"

namespace aerolith {

bool is_query_kind(ast::StatementKind kind) {
    return kind == ast::StatementKind::kSelect || kind == ast::StatementKind::kInsert ||
           kind == ast::StatementKind::kUpdate || kind == ast::StatementKind::kDelete ||
           kind == ast::StatementKind::kMerge;
}

std::string query_tag(ast::StatementKind kind, std::uint64_t rows) {
    const fmt::format_int digits(rows);
    const auto counted = [&](std::string_view words) {
        return std::string(words).append(digits.data(), digits.size());
    };
    switch (kind) {
        case ast::StatementKind::kInsert:
            return counted("INSERT 0 ");
        case ast::StatementKind::kUpdate:
            return counted("UPDATE ");
        case ast::StatementKind::kDelete:
            return counted("DELETE ");
        case ast::StatementKind::kMerge:
            return counted("MERGE ");
        default:
            return counted("SELECT ");
    }
}

Chunk& Portal::pass(Chunk& chunk) {
    places.reset();
    if (chunk.size == 0 || statement->positioned.empty()) return chunk;
    places.emplace();
    for (std::size_t i = statement->fields.size(); i < chunk.columns.size(); ++i)
        places->push_back(chunk.columns[i].value(chunk.size - 1));
    chunk.columns.resize(statement->fields.size());
    return chunk;
}

Result<Chunk> Portal::fetch(std::uint64_t max_rows) {
    Chunk chunk;
    if (run) {
        chunk = TRY(run->fetch(max_rows));
        if (scrollable && !rerun && chunk.size > 0) TRY(run->fail_on_error(rows->add(chunk)));
    } else if (rows) {
        chunk = TRY(rows->next(max_rows));
    }
    const bool was_at_end = std::exchange(is_at_end, chunk.size == 0);
    position += is_at_end && !was_at_end ? 1 : chunk.size;
    return std::move(pass(chunk));
}

Status Portal::materialize() {
    if (!run) return {};
    TRY(run->check_runnable());
    if (const auto make_run = std::exchange(rerun, nullptr); make_run && position > 0)
        run = make_run();
    TRY(run->fail_on_error(rows->read_all(*run)));
    run.reset();
    if (!scrollable) return {};
    position = std::min(position, rows->size() + 1);
    rows->move_to(position);
    return {};
}

Status check_allowed_in_stable_function(const Prepared& prepared) {
    if (!prepared.plan || prepared.plan->read_only) return {};
    const std::string tag = query_tag(prepared.kind, 0);
    const bool only_locks =
        std::ranges::count(prepared.tables, TableAccess::kWrite, &TableUse::access) == 0;
    return error(SqlState::kFeatureNotSupported, "{}{} is not allowed in a non-volatile function",
                 tag.substr(0, tag.find(' ')), only_locks ? " FOR UPDATE" : "");
}

}  // namespace aerolith
