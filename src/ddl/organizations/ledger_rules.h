#pragma once

#include "ddl/organizations/catalog_rules.h"

namespace aerolith {

/// Checks that one commit of any node keeps the sealed history of all ledgers, except as ledger_erase() and DROP DATABASE
/// change it. Both need an unrestricted node.
class LedgerRules {
  public:
    explicit LedgerRules(MvccStore& store) : store_(store) {}

    /// Adds any write of the commit to the system group.
    Status add(std::uint32_t index, std::string_view key, RowAfterCommit row);
    /// Adds the writes to a commit group.
    void add(const ShareScope& scope);
    /// Returns a violation as CommitAuthority::find_violation() does. `at` is the commit's timestamp.
    Result<std::string> check(Timestamp at, bool is_unrestricted) const;

  private:
    MvccStore& store_;
    // Databases
    std::set<Oid> dropped_;
    std::set<Oid> privileged_;  // with an erasure or a new retention date
    std::set<Oid> truncated_;   // with a change that only DROP DATABASE may make
};

}  // namespace aerolith
