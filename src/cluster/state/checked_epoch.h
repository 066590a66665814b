#pragma once

#include <optional>
#include <string>

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The record that turns the checks of a group's log on and off; see docs/internals/byzantine-entries.md. It is logged,
/// so all replicas check the same entries, regardless of the mode in which they apply them.
struct CheckedEpoch {
    /// The name of its state_names::group_record(). A log without the record is not checked.
    static constexpr char kRecord[] = "B";

    std::uint64_t changes = 0;  ///< Replication::changes of the leader that has logged the record
    bool is_checked = true;
    void fields(auto& archive) { archive(changes, is_checked); }
};

/// Returns the log entry that stores the record.
std::string checked_epoch_entry(CheckedEpoch epoch);
/// Returns the record that `entry` stores, or nullopt unless `entry` is a checked_epoch_entry().
std::optional<CheckedEpoch> epoch_of_entry(std::string_view entry);
/// Returns whether `entry` is a checked_epoch_entry() that turns the checks on.
bool begins_entry_checks(std::string_view entry);
/// Returns CheckedEpoch::changes of the applied record, or nullopt if the group's entries are not checked.
Result<std::optional<std::uint64_t>> read_checked_epoch(MvccStore& store, std::uint64_t group);

}  // namespace aerolith
