#pragma once

#include <memory>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

struct TriggerEvent;

/// What a row change means for a foreign key: the values to look up in the table referred to, or
/// those that rows may still refer to. Of a deferrable unique key: values that only one row may have.
struct ForeignKeyEvent {
    enum class Kind : std::uint8_t {
        kReferencing,
        kReferencedDelete,
        kReferencedUpdate,
        kUnique,
        kTrigger,  // `trigger` only
    } kind = Kind::kReferencing;
    ForeignKeyUse use;
    std::vector<Value> key;      // in the order of the constraint's columns
    std::vector<Value> new_key;  // kReferencedUpdate: what the key became
    std::shared_ptr<const TriggerEvent> trigger = {};
    RelationPtr partition = {};  // of the table referred to: the one whose row has changed
};

}  // namespace aerolith
