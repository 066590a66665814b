#pragma once

#include <memory>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

struct TriggerEvent;

/// Work that a row change queues for the end of the statement or transaction: a key to look up in the referenced table,
/// a removed key that rows may still reference, a deferrable unique key to check for duplicates, or an AFTER trigger.
struct ForeignKeyEvent {
    enum class Kind : std::uint8_t {
        kReferencing,
        kReferencedDelete,
        kReferencedUpdate,
        kUnique,
        kTrigger,  // uses only `trigger`
    } kind = Kind::kReferencing;
    ForeignKeyUse use;
    std::vector<Value> key;      // in the order of the constraint's columns
    std::vector<Value> new_key;  // kReferencedUpdate: the updated key
    std::shared_ptr<const TriggerEvent> trigger = {};
    RelationPtr partition = {};  // partition of the referenced table that holds the changed row
};

}  // namespace aerolith
