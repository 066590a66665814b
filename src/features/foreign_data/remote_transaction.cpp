#include "features/foreign_data/remote_transaction.h"

namespace aerolith {

RemoteTransaction::RemoteTransaction(std::shared_ptr<RemoteConnection> connection,
                                     bool is_serializable)
    : connection_(std::move(connection)),
      pending_(fmt::format("BEGIN ISOLATION LEVEL {}; SET LOCAL search_path = pg_catalog; "
                           "SET LOCAL TimeZone = 'UTC'; SET LOCAL extra_float_digits = 3; "
                           "SET LOCAL standard_conforming_strings = on;",
                           is_serializable ? "SERIALIZABLE" : "REPEATABLE READ")) {}

Result<RemoteResult> RemoteTransaction::run(const std::string& sql,
                                            const RemoteConnection::Parameters& parameters,
                                            std::size_t depth) {
    for (; depth_ < depth; ++depth_) pending_ += fmt::format("SAVEPOINT s{};", depth_);
    // A loop would otherwise accumulate the cursors of scans that have ended.
    for (const auto& [name, cursor] : cursors_)
        if (cursor.user.expired()) pending_ += fmt::format("CLOSE {};", name);
    std::erase_if(cursors_, [](const auto& each) { return each.second.user.expired(); });
    if (!pending_.empty()) TRY(connection_->run(std::exchange(pending_, {})));
    return connection_->run(sql, parameters);
}

Result<RemoteResult> RemoteTransaction::write(const std::string& sql,
                                              const RemoteConnection::Parameters& parameters,
                                              std::size_t depth) {
    has_written_ = true;
    return run(sql, parameters, depth);
}

Result<RemoteTransaction::Cursor> RemoteTransaction::declare(
    const std::string& query, const RemoteConnection::Parameters& parameters, std::size_t depth) {
    const auto cursor = std::make_shared<const std::string>(fmt::format("c{}", ++last_cursor_));
    TRY(run(fmt::format("DECLARE {} NO SCROLL CURSOR FOR {}", *cursor, query), parameters, depth));
    cursors_[*cursor] = {cursor, depth};
    return Cursor(cursor);
}

Result<RemoteResult> RemoteTransaction::fetch(const Cursor& cursor, std::size_t rows,
                                              std::size_t depth) {
    Result<RemoteResult> result = run(fmt::format("FETCH {} FROM {}", rows, *cursor), {}, depth);
    if (!result.ok()) cursors_.erase(*cursor);  // the other server may have dropped it
    return result;
}

void RemoteTransaction::end_savepoint(std::size_t position, bool keeps) {
    if (depth_ <= position) return;
    pending_ += fmt::format("{} s{};", keeps ? "RELEASE" : "ROLLBACK TO", position);
    depth_ = keeps ? position : position + 1;
    if (!keeps)
        std::erase_if(cursors_, [&](const auto& each) { return each.second.depth > position; });
    for (auto& [name, cursor] : cursors_) cursor.depth = std::min(cursor.depth, position);
}

Status RemoteTransaction::commit() {
    RemoteResult result = TRY(connection_->attempt(std::exchange(pending_, {}) + "COMMIT"));
    // A read that has failed with its connection was reported then.
    if (result.failure && (has_written_ || result.failure->state() != SqlState::kConnectionFailure))
        return std::move(*result.failure);
    if (!has_written_ || result.tag == "COMMIT") return {};
    return Error(SqlState::kTransactionRollback,
                 "the foreign server has rolled back its transaction");
}

}  // namespace aerolith
