#pragma once

#include <map>
#include <string>
#include <string_view>

#include "catalog/definition_costs.h"
#include "common/memory_charge.h"

namespace aerolith {

/// Charges a session for the definitions that its transaction has written, until the object is destroyed. They are
/// shared with the catalogs after the commit, so the charge cannot follow their allocations.
class UncommittedDefinitions {
  public:
    explicit UncommittedDefinitions(const StatementUse& use) : use_(use) {}
    ~UncommittedDefinitions();
    UncommittedDefinitions(const UncommittedDefinitions&) = delete;

    /// Records the cost of the descriptor row `key`, which is 0 if the transaction has erased it.
    void set(std::string_view key, DefinitionCost cost);

    /// Returns the memory of the objects of `owner` in all transactions of the process. Thread-safe.
    static std::int64_t bytes_of(Oid owner);

  private:
    const StatementUse& use_;
    std::map<std::string, DefinitionCost, std::less<>> costs_;
    MemoryCharge charge_;
    std::int64_t bytes_ = 0;
};

}  // namespace aerolith
