#pragma once

#include "ddl/statement_context.h"
#include "replication/feeds/feed_definition.h"
#include "replication/feeds/feed_sink.h"
#include "replication/stream/change.h"
#include "replication/stream/past_types.h"

namespace aerolith {

/// Filters and projects changed rows, and converts them to messages with Debezium's JSON envelope. Must not outlive
/// the session's transaction. Methods fail with 42703 if a column that the feed needs has been dropped.
class FeedEncoder {
  public:
    using Emit = std::function<Status(FeedMessage)>;

    FeedEncoder(const FeedDefinition& feed, StatementContext& session, StatementUse& use,
                Emit emit);
    ~FeedEncoder();

    /// Starts the events of a transaction or, without `xid`, those of an initial scan.
    void begin(Timestamp timestamp, std::optional<std::uint32_t> xid);
    /// Emits the events of a change, if it belongs to the feed. `catalog` is that of the change.
    Status encode(const StreamChange& change, const CatalogPtr& catalog);
    /// Emits the rows of an initial scan, which have the live columns of `leaf`.
    Status encode_scanned(const RelationPtr& leaf, const Chunk& rows, const CatalogPtr& catalog);
    /// Emits the event that removes all rows of `table`, which is the table of `entry` or a leaf partition of it.
    Status encode_removal(const FeedTable& entry, const RelationDescriptor& table,
                          const CatalogPtr& catalog);

  private:
    struct Layout;
    struct Row;

    void use_catalog(const CatalogPtr& catalog);
    /// Returns null if the table does not belong to the feed.
    Result<Layout*> layout_of(const RelationPtr& leaf, const CatalogPtr& catalog);
    Status describe(Layout& layout, const RelationDescriptor& leaf);
    std::string source_of(const FeedTable& entry, const RelationDescriptor& table,
                          const RelationDescriptor& leaf) const;
    Status encode_truncation(std::span<const RelationPtr> tables, const CatalogPtr& catalog);
    /// Returns nullopt if the row filter rejects the row.
    Result<std::optional<Row>> render(const Layout& layout, const ChangeRow& values);
    Result<Row> render(const Layout& layout, const Chunk& rows, std::size_t row);
    Status emit(const FeedTable& table, std::string_view source, char operation, const Row* before,
                const Row* after);

    const FeedDefinition& feed_;
    StatementContext& session_;
    StatementUse& use_;
    const Emit emit_;
    const std::unique_ptr<ExecContext> context_;
    CatalogPtr catalog_;
    DraftTypes types_;  // of `catalog_`
    std::map<RelationPtr, std::unique_ptr<Layout>> layouts_;
    Timestamp timestamp_;
    std::optional<std::uint32_t> xid_;
    std::uint64_t sequence_ = 0;  // of the event within its transaction
};

}  // namespace aerolith
