#pragma once

#include "replication/feeds/feed_encoder.h"

namespace aerolith {

/// Returns the entry for the table or for its nearest partitioned ancestor, or null.
const FeedTable* feed_table_of(const FeedDefinition& feed, RelationPtr table,
                               const Catalog& catalog);

/// Finds the rows of a feed that the DDL of one transaction added, removed or converted without row changes.
class FeedRefresh {
  public:
    /// `before` is the catalog before the commit, and `leaves` are the feed's tables with rows in it.
    FeedRefresh(const FeedDefinition& feed, CatalogPtr before, std::span<const RelationPtr> leaves);

    /// Must be called for each change of the transaction, with the catalog of that change.
    void observe(const StreamChange& change, const CatalogPtr& catalog);
    /// Emits a truncation for each leaf whose rows the consumer must discard, and returns the leaves to send again.
    /// `after` and `leaves` are as of the commit.
    Result<std::vector<Oid>> finish(const StreamTransaction& transaction, const Catalog& after,
                                    std::span<const RelationPtr> leaves, FeedEncoder& encoder);

  private:
    /// A leaf, and the entry under which the consumer has rows of it. The entry is null for changes that were not sent.
    using Membership = std::pair<Oid, const FeedTable*>;

    void add(const RelationPtr& leaf, const CatalogPtr& catalog);
    /// Returns whether the consumer has received every row of the leaf under this entry.
    bool is_complete(const Membership& member) const;

    const FeedDefinition& feed_;
    const CatalogPtr before_;
    std::map<Membership, CatalogPtr> members_;  // with a catalog that has the leaf
};

}  // namespace aerolith
