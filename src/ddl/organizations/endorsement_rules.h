#pragma once

#include "ddl/organizations/catalog_rules.h"

namespace aerolith {

/// Checks that a commit of any node changes the rows of endorsed tables only with the signatures of f other members;
/// see docs/internals/endorsement.md. Caches the endorsed tables of all databases. Not thread-safe.
class EndorsementRules {
  public:
    explicit EndorsementRules(MvccStore& store) : store_(store) {}

    /// Both implement the methods of CommitAuthority.
    Result<std::string> find_violation(const SignedCommit& commit);
    void invalidate(const std::vector<std::string>* keys);

  private:
    struct Table {
        std::string name;
        std::vector<IndexId> indexes;
        Timestamp defined;  ///< the commit timestamp of the descriptor
    };
    struct Writes;

    Status refresh();
    Status load(std::string_view key);
    Status add(std::string_view key, RowAfterCommit row, Writes& writes) const;
    Result<std::string> check_signatures(const Writes& writes, Timestamp at) const;

    MvccStore& store_;
    bool is_loaded_ = false;
    std::set<std::string> stale_;
    std::map<DescriptorAddress, Table> tables_;
};

}  // namespace aerolith
