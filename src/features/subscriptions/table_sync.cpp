#include "features/subscriptions/table_sync.h"

#include "ddl/access/scoped_role_switch.h"
#include "features/subscriptions/publisher.h"
#include "plpgsql/capturing_client.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

/// Feeds the output of the publisher's COPY TO into a local COPY FROM.
class PublishedRowsClient final : public CapturingClient {
  public:
    explicit PublishedRowsClient(RemoteConnection& connection) : connection_(connection) {}

    Status begin_copy_in(bool, std::size_t) override { return {}; }
    Result<std::optional<std::string_view>> read_copy_data() override {
        constexpr std::size_t kChunkBytes = 256u << 10;
        for (chunk_.clear(); chunk_.empty() && is_open_;) {
            is_open_ = TRY(connection_.read_copy([&](std::string_view row) -> Result<bool> {
                return chunk_.append(row).size() < kChunkBytes;
            }));
            if (!is_open_) TRY(connection_.end_copy());
            if (is_open_ && chunk_.empty()) TRY(connection_.await_input());
        }
        return chunk_.empty() ? std::nullopt : std::optional<std::string_view>(chunk_);
    }

  private:
    RemoteConnection& connection_;
    std::string chunk_;
    bool is_open_ = true;
};

Status copy_published_rows(const RelationPtr& table, Oid role, const Publisher::Copy& copy,
                           Publisher& publisher, SessionContext& session, StatementRunner& runner) {
    const ScopedRoleSwitch applying(role, session);
    std::vector<ast::Identifier> columns;
    for (const std::string& name : copy.columns) columns.push_back({name});
    PublishedRowsClient rows(publisher.connection());
    return copy_into_replica(table, columns, session, runner, rows);
}

Status commit_sync_state(const SubscriptionRecord& subscription, const SubscribedTable& state,
                         CatalogView& session, SessionTransaction& transaction) {
    TRY(hold_subscription(subscription, session));
    TRY(SubscriptionStore(session.transaction()).put(state));
    return transaction.commit();
}

}  // namespace

Status synchronize_table(const SubscriptionRecord& subscription, Oid oid, SessionContext& session,
                         SessionTransaction& transaction, StatementRunner& runner) {
    Publisher publisher = TRY(Publisher::connect(subscription, session));
    TRY(begin_worker_transaction(session, transaction));
    RelationPtr table = TRY(lock_replication_target(oid, session));
    const Publisher::TableName name{session.catalog().schema(table->schema)->name, table->name};
    TRY(commit_sync_state(subscription, {subscription.oid, oid, SubscribedTable::State::kCopying},
                          session, transaction));

    const Publisher::Copy copy = TRY(publisher.begin_copy(name));
    TRY(begin_worker_transaction(session, transaction));
    table = TRY(lock_replication_target(oid, session));
    TRY(copy_published_rows(table, applying_role(subscription, *table), copy, publisher, session,
                            runner));
    return commit_sync_state(subscription,
                             {subscription.oid, oid, SubscribedTable::State::kCopied, copy.lsn},
                             session, transaction);
}

}  // namespace aerolith
