#pragma once

#include <memory>
#include <variant>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

/// A constraint check or referential action for one key.
struct ConstraintEvent {
    enum class Kind : std::uint8_t {
        kReferencing,       // the key must exist in the referenced table
        kReferencedDelete,  // rows may still reference the deleted key
        kReferencedUpdate,  // rows may still reference the old key
        kUnique,  // the key of a deferrable unique or exclusion constraint must not conflict
    } kind = Kind::kReferencing;
    ForeignKeyUse use;
    std::vector<Value> key;      // in the order of the constraint's columns
    std::vector<Value> new_key;  // kReferencedUpdate: the updated key
    RelationPtr partition = {};  // partition of the referenced table that holds the changed row

    /// Returns the referential action, as in pg_constraint. That of the other kinds is NO ACTION.
    char action() const {
        return kind == Kind::kReferencedDelete   ? use.constraint().on_delete
               : kind == Kind::kReferencedUpdate ? use.constraint().on_update
                                                 : 'a';
    }
    /// Returns whether processing the event changes no row.
    bool is_check() const { return action() == 'a' || action() == 'r'; }
};

struct TriggerEvent;
using TriggerEventPtr = std::shared_ptr<const TriggerEvent>;

/// Work that a row change queues for the end of the statement or transaction. The pointer is never null.
using DeferredEvent = std::variant<ConstraintEvent, TriggerEventPtr>;

/// Returns the AFTER trigger call that `event` holds, or nullptr if it holds a ConstraintEvent.
inline const TriggerEvent* as_trigger(const DeferredEvent& event) {
    const auto* trigger = std::get_if<TriggerEventPtr>(&event);
    return trigger ? trigger->get() : nullptr;
}

}  // namespace aerolith
