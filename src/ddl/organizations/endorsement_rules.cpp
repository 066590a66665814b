#include "ddl/organizations/endorsement_rules.h"

#include "catalog/endorsed_tables.h"
#include "storage/mvcc/local_index_ids.h"
#include "txn/byzantine/endorsement.h"

namespace aerolith {

struct EndorsementRules::Writes {
    EndorsedCommit commit;
    std::set<IndexId> indexes{};  // written in any group
    /// The indexes that each redefined endorsed table keeps.
    std::map<DescriptorAddress, std::vector<IndexId>> redefined{};
    std::string endorsements{};
    bool deletes_stamps = false, bypasses_groups = false;
    std::set<Oid> databases{};  // of the written endorsed tables
    std::string table{};        // the name of one of them
};

static std::optional<DescriptorAddress> address_of_relation(std::string_view key) {
    const std::optional<DescriptorAddress> address = DescriptorAddress::of_key(key);
    return address && address->kind == ObjectClass::kRelation ? address : std::nullopt;
}

void EndorsementRules::invalidate(const std::vector<std::string>* keys) {
    constexpr std::size_t kMaxStale = 4096;
    if (is_loaded_ && keys)
        for (const std::string& key : *keys)
            if (address_of_relation(key)) stale_.insert(key);
    if (!keys || stale_.size() > kMaxStale) is_loaded_ = false;
}

Status EndorsementRules::refresh() {
    if (!std::exchange(is_loaded_, false)) {
        tables_.clear();
        stale_.clear();
        TRY(for_each_newest_row(store_, with_big_endian({}, kDescriptorIndex),
                                [&](std::string_view key, std::string_view row) {
                                    if (row.find(kEndorsedOption) != row.npos &&
                                        address_of_relation(key))
                                        stale_.emplace(key);
                                }));
    }
    for (const std::string& key : std::exchange(stale_, {})) TRY(load(key));
    is_loaded_ = true;
    return {};
}

Status EndorsementRules::load(std::string_view key) {
    const DescriptorAddress address = *address_of_relation(key);
    tables_.erase(address);
    RowBuffer row;
    const MvccStore::Version version = TRY(store_.latest(key, row));
    if (!version.found || version.deleted ||
        row.view().find(kEndorsedOption) == std::string_view::npos)
        return {};
    const Result<RelationDescriptor> table = decode_relation(row.view());
    if (!table.ok() || !is_endorsed(*table)) return {};
    Table& added = tables_[address] = {table->name, table->storages(), version.commit};
    // Any node can name these ids in its own tables.
    std::erase_if(added.indexes,
                  [](IndexId id) { return id < kFirstUserIndex || id >= kFirstLocalIndex; });
    return {};
}

Status EndorsementRules::add(std::string_view key, RowAfterCommit row, Writes& writes) const {
    if (key.size() < sizeof(IndexId)) return {};
    const auto index = load_big<IndexId>(key.data());
    if (index == kEndorsementIndex && !row) writes.deletes_stamps = true;
    if (tables_.empty()) return {};
    writes.commit.add(key, row);
    if (index == kEndorsementIndex && row && key == endorsements_key(writes.commit.gateway))
        writes.endorsements = *row;
    if (index >= kFirstUserIndex) {
        writes.indexes.insert(index);
        writes.bypasses_groups = true;
    }
    if (const auto address = address_of_relation(key); address && tables_.contains(*address)) {
        const Result<RelationDescriptor> table = decode_relation(row.value_or(""));
        writes.redefined[*address] = row && table.ok() ? table->storages() : std::vector<IndexId>();
    }
    return {};
}

Result<std::string> EndorsementRules::find_violation(const SignedCommit& commit) {
    TRY(refresh());
    Writes writes{{commit.node}};
    TRY(commit.for_all_writes([&](std::string_view encoded) {
        return for_each_write(encoded, [&](WriteEffect effect, auto key, auto row) {
            const bool deletes = effect == WriteEffect::kDelete || effect == WriteEffect::kMove;
            return add(key, deletes ? RowAfterCommit() : RowAfterCommit(row), writes);
        });
    }));
    if (writes.deletes_stamps)
        return std::string("The stamps of endorsed tables cannot be deleted.");
    for (const EndorsedCommit::Decision& decision : writes.commit.decisions)
        if (const auto share = decode_fields<CommittedShare>(decision.share); share.ok())
            writes.indexes.insert(share->scope.indexes.begin(), share->scope.indexes.end());
    std::set<IndexId> dropped;
    for (ByteReader ids(commit.dropped_indexes); !ids.at_end();)
        dropped.insert(TRY(ids.get<IndexId>()));
    for (const auto& [address, table] : tables_) {
        for (const IndexId index : table.indexes) {
            // CatalogRules leaves the definition to the owner.
            if (dropped.contains(index) && (!writes.redefined.contains(address) ||
                                            std::ranges::count(writes.redefined[address], index)))
                return fmt::format("Endorsed table \"{}\" still uses the dropped index {}.",
                                   table.name, index);
            if (!writes.indexes.contains(index)) continue;
            writes.databases.insert(address.database);
            writes.table = table.name;
        }
    }
    return writes.databases.empty() ? std::string() : check_signatures(writes, commit.at);
}

Result<std::string> EndorsementRules::check_signatures(const Writes& writes, Timestamp at) const {
    const std::size_t required = TRY(required_endorsements(store_));
    if (required == 0) return std::string();
    const Oid database = *writes.databases.begin();
    Timestamp defined;
    for (const auto& [address, table] : tables_)
        if (address.database == database) defined = std::max(defined, table.defined);
    const auto endorsements = decode_fields<std::vector<Endorsement>>(writes.endorsements);
    // Endorsers see neither the rows in the system group nor the tables of another database.
    const bool is_well_formed = endorsements.ok() && endorsements->size() <= 3 * required &&
                                !writes.bypasses_groups && writes.databases.size() == 1;
    std::set<RaftNode> signers;
    bool is_outdated = false;
    for (const Endorsement& each :
         is_well_formed ? std::span(*endorsements) : std::span<const Endorsement>()) {
        if (each.database != database || !TRY(each.is_genuine(writes.commit, store_))) continue;
        signers.insert(each.node);
        is_outdated = is_outdated || each.expires < at.wall_micros() || each.snapshot < defined ||
                      !TRY(each.has_current_reads(store_));
    }
    if (signers.size() < required)
        return fmt::format(
            "Table \"{}\" is endorsed, but only {} of the required {} nodes have signed the "
            "writes.",
            writes.table, signers.size() + 1, required + 1);
    return std::string(is_outdated ? kOutdatedEndorsement : "");
}

}  // namespace aerolith
