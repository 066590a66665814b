#include "ddl/organizations/commit_rules.h"

#include "catalog/predefined_roles.h"
#include "ddl/organizations/endorsement_rules.h"
#include "ddl/organizations/ledger_rules.h"
#include "ddl/organizations/system_row_rules.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/local_index_ids.h"
#include "txn/cleanup/retention.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {
namespace {

/// Returns false for a row that would make every node fail to load the catalog, collect garbage or take a backup.
bool is_decodable_row(std::uint32_t index, std::string_view key, std::string_view row) {
    if (index == kDescriptorIndex) {
        const std::optional<DescriptorAddress> address = DescriptorAddress::of_key(key);
        return address &&
               (address->kind == ObjectClass::kStatistics || ObjectSummary::of(*address, row));
    }
    if (index == kRetentionIndex) return is_valid_retention_row(row);
    if (key.starts_with(kSlotIndexPrefix)) return decode_slot_hold(row).ok();
    return index != kPreparedIndexId || !PreparedTransaction::head_keys().contains(key) ||
           PreparedTransaction::decode(row).ok();
}

/// Checks one commit.
class CommitRules {
  public:
    /// `gateway` is null for an unrestricted node.
    CommitRules(MvccStore& store, const RestrictedGateway* gateway)
        : gateway_(gateway), ledgers_(store) {
        if (!gateway) return;
        catalog_.emplace(*gateway);
        system_rows_.emplace(*gateway);
    }

    Result<std::string> run(const SignedCommit& commit) {
        // The owner of a job can be pg_database_owner. The rules for its writes know the database.
        if (gateway_ && commit.role != kInvalidOid && commit.role != kDatabaseOwnerRole &&
            !gateway_->authority.roles().contains(commit.role))
            return fmt::format("The session's role, with OID {}, is not a role of the node.",
                               commit.role);
        for (ByteReader ids(commit.dropped_indexes); !ids.at_end();) {
            const auto id = TRY(ids.get<std::uint32_t>());
            if (id == 0 || id >= kFirstLocalIndex) continue;  // no replica has rows of these
            if (id < kFirstUserIndex || id == kLedgerBlockIndex)
                return fmt::format("System index {} cannot be dropped.", id);
            indexes_.insert(id);
        }
        TRY(commit.for_all_writes([this](std::string_view writes) {
            return for_each_write(writes, [this](WriteEffect effect, auto key, auto row) {
                const bool deletes = effect == WriteEffect::kDelete || effect == WriteEffect::kMove;
                return add(key, deletes ? RowAfterCommit() : RowAfterCommit(row));
            });
        }));
        note(TRY(ledgers_.check(commit.at, !gateway_)));
        if (!gateway_) return violation_;
        note(system_rows_->check());
        note(TRY(catalog_->check()));
        for (const std::uint32_t id : indexes_)
            if (violation_.empty() && id != kJournalIndex && id != kLedgerBlockIndex)
                note(TRY(catalog_->check_index(id)));
        return violation_;
    }

  private:
    Status add(std::string_view key, RowAfterCommit row) {
        // Before the start of the checks of entries, a key can be arbitrary.
        const std::uint32_t index =
            key.size() < sizeof(std::uint32_t) ? 0 : load_big<std::uint32_t>(key.data());
        TRY(ledgers_.add(index, key, row));
        if (row && key.starts_with(kDecisionIndexPrefix)) add_decision(*row);
        if (row && !is_decodable_row(index, key, *row))
            note(fmt::format("A row of system index {} is malformed.", index));
        if (!gateway_) return {};
        if (index >= kFirstUserIndex)
            indexes_.insert(index);
        else if (index == kDescriptorIndex || index == kNameIndex)
            catalog_->add(key, row);
        else
            note(TRY(system_rows_->add(index, key, row)));
        return {};
    }

    // The members of the group treat a decision that does not decode as an abort.
    void add_decision(std::string_view row) {
        if (row.size() <= sizeof(std::uint64_t)) return;  // an abort or a mark
        const Result<CommittedShare> share = decode_fields<CommittedShare>(row);
        if (!share.ok()) return;
        ledgers_.add(share->scope);
        if (gateway_) indexes_.insert(share->scope.indexes.begin(), share->scope.indexes.end());
    }

    void note(std::string violation) {
        if (violation_.empty()) violation_ = std::move(violation);
    }

    const RestrictedGateway* const gateway_;
    LedgerRules ledgers_;
    std::optional<CatalogRules> catalog_;
    std::optional<SystemRowRules> system_rows_;
    std::set<std::uint32_t> indexes_;  // of tables; written in any group, or dropped
    std::string violation_;
};

class CatalogCommitAuthority final : public CommitAuthority {
  public:
    explicit CatalogCommitAuthority(MvccStore& store)
        : store_(store), catalog_(store), endorsements_(store) {}

    Result<std::string> find_violation(const SignedCommit& commit) override {
        std::string violation = TRY(check_roles(commit));
        return violation.empty() ? endorsements_.find_violation(commit) : std::move(violation);
    }

    void invalidate(const std::vector<std::string>* keys) override {
        catalog_.invalidate(keys);
        endorsements_.invalidate(keys);
    }

  private:
    Result<std::string> check_roles(const SignedCommit& commit) {
        const NodeOrganizations organizations = TRY(read_node_organizations(store_));
        if (organizations.empty()) return CommitRules(store_, nullptr).run(commit);
        if (TRY(catalog_.refresh())) authorities_.clear();
        const std::string organization = organization_of_node(commit.node, organizations);
        if (!authorities_.contains(organization))
            authorities_.emplace(organization, TRY(NodeAuthority::of(organization, catalog_)));
        const NodeAuthority& authority = authorities_.at(organization);
        const RestrictedGateway gateway{commit.node, authority, organizations, catalog_, store_};
        return CommitRules(store_, authority.is_unrestricted() ? nullptr : &gateway).run(commit);
    }

    MvccStore& store_;
    ReplicaCatalog catalog_;
    EndorsementRules endorsements_;
    std::map<std::string, NodeAuthority> authorities_;  // by organization
};

}  // namespace

std::unique_ptr<CommitAuthority> make_commit_authority(MvccStore& store) {
    return std::make_unique<CatalogCommitAuthority>(store);
}

}  // namespace aerolith
