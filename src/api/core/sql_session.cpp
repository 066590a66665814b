#include "api/core/sql_session.h"

namespace aerolith::api {

Result<std::vector<TextRow>> SqlSession::rows(const Sql& sql) {
    std::vector<TextRow> rows;
    TRY(execute(sql, [&](RowView row) {
        rows.emplace_back(row.begin(), row.end());
        return Status();
    }));
    return rows;
}

Result<std::optional<std::string>> SqlSession::value(const Sql& sql) {
    std::optional<std::string> value;
    bool is_first = true;
    TRY(execute(sql, [&](RowView row) {
        if (std::exchange(is_first, false) && !row.empty()) value = row[0];
        return Status();
    }));
    return value;
}

Status SqlSession::transaction(const std::function<Status()>& body, AccessMode mode) {
    TRY(execute(mode == AccessMode::kReadOnly ? Sql("BEGIN READ ONLY") : Sql("BEGIN")));
    if (Status status = body(); !status.ok()) {
        if (!execute(Sql("ROLLBACK")).ok()) discard();
        return status;
    }
    TRY(execute(Sql("COMMIT")));
    return {};
}

}  // namespace aerolith::api
