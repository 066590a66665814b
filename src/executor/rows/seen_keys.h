#pragma once

#include "executor/context.h"
#include "executor/keys/key_table.h"

namespace aerolith {

class SpillSet;

/// The set of row keys that a statement has visited. Spills to disk beyond `hash_mem_bytes`.
class SeenKeys {
  public:
    explicit SeenKeys(ExecContext& context);
    ~SeenKeys();

    /// Adds the key. Returns false if it was there already.
    Result<bool> insert(std::string_view key);
    Result<bool> contains(std::string_view key);

  private:
    Result<bool> is_spilled(std::string_view key);
    Status spill(SpillSpace& space);

    ExecContext& context_;
    std::optional<KeyTable> recent_{std::in_place};
    std::unique_ptr<SpillSet> older_;
};

/// Returns false only if the plan cannot produce a stored row twice.
bool may_repeat_rows(const PhysicalNode& plan);

}  // namespace aerolith
