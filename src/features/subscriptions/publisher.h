#pragma once

#include "ddl/subscriptions/subscription_records.h"
#include "features/support/remote_connection.h"

namespace aerolith {

/// Parses the connection string of a subscription. Fails with 42601, or with 2F003 if the owner must give a password.
Result<ForeignOptions> publisher_options(const SubscriptionRecord& subscription,
                                         CatalogView& session);
/// Parses a position in the format of pg_lsn. Fails with 22P02.
Result<std::uint64_t> parse_remote_lsn(std::string_view text);

/// A replication connection to the publisher of a subscription, which is PostgreSQL or AerolithDB.
class Publisher {
  public:
    struct TableName {
        std::string schema, name;
    };
    struct Sequence {
        TableName name;
        std::string
            definition;  ///< its type, start, increment, minimum, maximum and cycle, separated by spaces
        std::int64_t last_value = 0;
        bool is_called = false;
    };
    /// A table whose rows are being sent in the text format of COPY.
    struct Copy {
        std::uint64_t lsn = 0;  ///< the rows include exactly the commits before this position
        std::vector<std::string> columns;
    };

    /// Fails with 08006, or with 42501 if the owner may not subscribe. The arguments must outlive the result.
    static Result<Publisher> connect(const SubscriptionRecord& subscription, CatalogView& session);

    RemoteConnection& connection() { return *connection_; }
    /// Returns the first column of a query's rows. NULL becomes an empty string.
    Result<std::vector<std::string>> column(const std::string& sql);
    /// Returns the publications of the subscription that do not exist.
    Result<std::vector<std::string>> missing_publications();
    /// Returns the published tables, without partitions that are also published through an ancestor.
    Result<std::vector<TableName>> tables();
    /// Returns the published sequences, of which PostgreSQL has none before version 19. Fails with 42501 if the
    /// publisher's role may not read one.
    Result<std::vector<Sequence>> sequences();
    Status create_slot();
    /// Sets the failover property of the slot to that of the subscription. Like create_slot(), fails with 0A000 if
    /// the subscription requests failover from a PostgreSQL publisher before version 17.
    Status set_slot_failover();
    /// Waits until the subscription's slot is unused, and drops it. Returns false if it does not exist.
    Result<bool> drop_slot();
    /// Starts to copy the published rows of a table. The connection serves no other purpose afterwards.
    Result<Copy> begin_copy(const TableName& table);
    /// Starts to stream the transactions that commit at or after `lsn`.
    Status begin_stream(std::uint64_t lsn);
    bool is_aerolith() const { return is_aerolith_; }

  private:
    Publisher(const SubscriptionRecord& subscription, std::shared_ptr<RemoteConnection> connection)
        : subscription_(&subscription), connection_(std::move(connection)) {}

    Result<std::vector<std::vector<std::string>>> rows(const std::string& sql, std::size_t width);
    std::string in_publications() const;
    /// Returns whether slot commands take the FAILOVER option.
    Result<bool> takes_failover_option() const;
    Result<std::string> copy_source(const TableName& table, std::vector<std::string>& columns);

    const SubscriptionRecord* subscription_;
    std::shared_ptr<RemoteConnection> connection_;
    int major_ = 0;
    bool is_aerolith_ = false;
};

}  // namespace aerolith
