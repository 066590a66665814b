#pragma once

#include "ddl/organizations/node_authority.h"
#include "txn/byzantine/node_organizations.h"

namespace aerolith {

/// The new value of a row; nullopt for a deletion.
using RowAfterCommit = std::optional<std::string_view>;

/// The gateway of a commit, and the state before that commit.
struct RestrictedGateway {
    RaftNode node;
    const NodeAuthority& authority;
    const NodeOrganizations& organizations;
    const ReplicaCatalog& catalog;
    MvccStore& store;

    /// Returns whether the gateway, or another node of its organization, has allocated the OID or index id.
    Result<bool> has_allocated(std::uint32_t id) const;
};

/// Checks the changes that one commit of a restricted node makes to descriptors and names. The methods that check return
/// a violation as CommitAuthority::find_violation() does.
class CatalogRules {
  public:
    explicit CatalogRules(const RestrictedGateway& gateway)
        : gateway_(gateway), authority_(gateway.authority) {}

    /// Adds a write to kDescriptorIndex or kNameIndex.
    void add(std::string_view key, RowAfterCommit row);
    /// Checks all added writes.
    Result<std::string> check();
    /// Checks a write to the index, or its removal. REQUIRES: check() has found no violation.
    Result<std::string> check_index(std::uint32_t id) const;

  private:
    struct Change {
        std::optional<std::string> row;
        std::optional<ObjectSummary> after;
    };

    Result<std::string> check_name(const std::string& key) const;
    Result<bool> is_allowed(const DescriptorAddress& address, const Change& change) const;
    bool may_change_role(Oid oid, const Change& change) const;
    bool may_change_database(std::string_view old_row, std::string_view new_row) const;
    bool may_change_schema(const DescriptorAddress& address, const Change& change) const;
    bool may_change_in_schema(const DescriptorAddress& address, const Change& change) const;
    bool may_link_tables(const DescriptorAddress& address, const ObjectSummary& after) const;
    /// Returns whether the node's roles own the object, or one of its ObjectSummary::owning_types.
    bool owns(const ObjectSummary& object, Oid database) const;
    bool is_own_temporary_schema(const ObjectSummary& schema, Oid database) const;
    bool is_name_taken(const DescriptorAddress& address, const ObjectSummary& after) const;
    Result<bool> may_claim(std::uint32_t id, const DescriptorAddress& claimant) const;
    /// Returns the object as it is before the commit, or else as the commit creates it, or else nullptr.
    const ObjectSummary* find(const DescriptorAddress& address) const;
    /// Like find(), for the object of `database` that has `id` among its ObjectSummary::ids.
    const ObjectSummary* find_holder(std::uint32_t id, Oid database) const;
    /// Returns the kind and name of an object, for a message.
    std::string describe(const DescriptorAddress& address) const;

    const RestrictedGateway& gateway_;
    const NodeAuthority& authority_;
    std::map<DescriptorAddress, Change> changes_;
    std::set<std::string> names_;
    bool has_malformed_key_ = false;
};

}  // namespace aerolith
