#pragma once

#include "ddl/organizations/catalog_rules.h"
#include "ddl/organizations/oid_ranges.h"

namespace aerolith {

/// Checks the writes of one commit of a restricted node to the system indexes other than the catalog. The methods return a
/// violation as CommitAuthority::find_violation() does.
class SystemRowRules {
  public:
    explicit SystemRowRules(const RestrictedGateway& gateway)
        : gateway_(gateway), authority_(gateway.authority) {}

    /// Checks one write. An index without a rule needs a superuser.
    Result<std::string> add(std::uint32_t index, std::string_view key, RowAfterCommit row);
    /// Checks the rules that span several writes.
    std::string check() const;

  private:
    Result<bool> may_write_prepared(std::string_view key, RowAfterCommit row);
    Result<bool> may_write_large_object(std::string_view key, RowAfterCommit row);
    Result<bool> may_write_page(std::string_view key, RowAfterCommit row);
    Result<bool> may_write_job(std::string_view key, RowAfterCommit row);
    Result<bool> may_allocate_oids(std::string_view key, RowAfterCommit row);

    const RestrictedGateway& gateway_;
    const NodeAuthority& authority_;
    // The keys of large objects that the commit writes, and of missing ones whose pages it writes
    std::set<std::string> written_objects_, missing_objects_;
    std::int64_t lowest_counter_ = INT64_MAX, highest_range_ = 0;
};

}  // namespace aerolith
