#include "features/foreign_data/remote_links.h"

#include "features/foreign_data/remote_transaction.h"

namespace aerolith {

Status RemoteLinks::before_commit(bool prepares) {
    if (prepares && !of_transaction.empty())
        return Error(
            SqlState::kFeatureNotSupported,
            "cannot PREPARE a transaction that has operated on postgres_fdw foreign tables");
    for (const auto& [key, remote] : std::exchange(of_transaction, {})) TRY(remote->commit());
    return {};
}

void RemoteLinks::end_savepoint(std::size_t position, bool keeps) {
    for (const auto& [key, remote] : of_transaction) remote->end_savepoint(position, keeps);
}

}  // namespace aerolith
