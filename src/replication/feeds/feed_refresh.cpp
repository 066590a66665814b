#include "replication/feeds/feed_refresh.h"

namespace aerolith {
namespace {

/// How a consumer's rows are corrected: not at all, by overwriting each row, or by discarding all rows first.
enum class FeedRepair : std::uint8_t { kNone, kOverwrite, kReplace };

FeedRepair repair_after_conversion(const FeedTable& entry, const RelationDescriptor& leaf,
                                   const std::set<std::int16_t>& converted,
                                   const Catalog& catalog) {
    const RelationPtr root = catalog.relation(entry.rows.table);
    FeedRepair repair = FeedRepair::kNone;
    for (const std::int16_t number : converted) {
        const ColumnDescriptor* column = root->find_column(leaf.column(number).name);
        if (!column) continue;
        const auto is_in = [&](const auto& numbers) {
            return std::ranges::count(numbers, column->number) > 0;
        };
        if (is_in(entry.key) || is_in(own_columns(entry.rows.filter))) return FeedRepair::kReplace;
        if (entry.rows.columns.empty() || is_in(entry.rows.columns))
            repair = entry.key.empty() ? FeedRepair::kReplace : FeedRepair::kOverwrite;
    }
    return repair;
}

}  // namespace

const FeedTable* feed_table_of(const FeedDefinition& feed, RelationPtr table,
                               const Catalog& catalog) {
    while (table) {
        for (const FeedTable& entry : feed.tables)
            if (entry.rows.table == table->oid) return &entry;
        table = table->partition_bound ? catalog.relation(table->parents.front()) : nullptr;
    }
    return nullptr;
}

FeedRefresh::FeedRefresh(const FeedDefinition& feed, CatalogPtr before,
                         std::span<const RelationPtr> leaves)
    : feed_(feed), before_(std::move(before)) {
    for (const RelationPtr& leaf : leaves) add(leaf, before_);
}

void FeedRefresh::add(const RelationPtr& leaf, const CatalogPtr& catalog) {
    if (leaf->partition_key) return;
    const FeedTable* entry = feed_table_of(feed_, leaf, *catalog);
    members_.try_emplace({leaf->oid, entry}, entry ? catalog : nullptr);
}

void FeedRefresh::observe(const StreamChange& change, const CatalogPtr& catalog) {
    if (change.kind == StreamChange::Kind::kMessage) return;
    if (change.kind != StreamChange::Kind::kTruncate) return add(change.table, catalog);
    std::set<Oid> truncated;
    for (const RelationPtr& table : change.truncated) {
        add(table, catalog);
        truncated.insert(table->oid);
    }
    // The event of a whole table also removes the rows of a partition that is detached at the time.
    for (const auto& [member, known] : members_)
        if (const auto& [leaf, entry] = member;
            entry && truncated.contains(entry->rows.table) && !truncated.contains(leaf))
            members_.try_emplace({leaf, nullptr});
}

bool FeedRefresh::is_complete(const Membership& member) const {
    const auto& [leaf, entry] = member;
    const RelationPtr earlier = before_->relation(leaf);
    return members_.contains(member) &&
           (!earlier || feed_table_of(feed_, earlier, *before_) == entry) &&
           std::next(members_.lower_bound({leaf, nullptr})) ==
               members_.lower_bound({leaf + 1, nullptr});
}

Result<std::vector<Oid>> FeedRefresh::finish(const StreamTransaction& transaction,
                                             const Catalog& after,
                                             std::span<const RelationPtr> leaves,
                                             FeedEncoder& encoder) {
    std::vector<Oid> scanned;
    for (const RelationPtr& leaf : leaves) {
        const Membership member{leaf->oid, feed_table_of(feed_, leaf, after)};
        FeedRepair repair = is_complete(member) ? FeedRepair::kNone : FeedRepair::kReplace;
        if (const auto columns = transaction.converted.find(leaf->oid);
            columns != transaction.converted.end())
            repair = std::max(
                repair, repair_after_conversion(*member.second, *leaf, columns->second, after));
        if (repair != FeedRepair::kNone) scanned.push_back(leaf->oid);
        if (repair != FeedRepair::kReplace) members_.erase(member);
    }
    for (const auto& [member, catalog] : members_)
        if (const auto& [leaf, entry] = member; entry)
            TRY(encoder.encode_removal(*entry, *catalog->relation(leaf), catalog));
    return scanned;
}

}  // namespace aerolith
