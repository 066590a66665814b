#pragma once

#include <atomic>
#include <memory>

#include "types/type_info.h"

// The process-wide registry of the types that are not built in. A version of a type is freed when the registry no longer
// has it and no StatementUse has pinned it (common/type_pins.h).
namespace aerolith {

struct DraftTypes;
struct StatementUse;

/// Binds the methods of a type to it. The type must not be moved afterwards.
void bind_type_methods(TypeInfo& type);

/// One version of a type.
struct RegisteredType {
    /// Finishes initializing `type`, but does not register it.
    explicit RegisteredType(std::unique_ptr<TypeInfo> type);

    const std::unique_ptr<const TypeInfo> info;
    /// Whether the registry has this version.
    mutable std::atomic<bool> is_current{false};
    /// Set if code that works for no statement has looked the version up. It is then never freed.
    mutable std::atomic<bool> is_permanent{false};
    /// Destroyed with the version. Lets the caller account for its memory.
    mutable std::shared_ptr<const void> charge;
};
using RegisteredTypePtr = std::shared_ptr<const RegisteredType>;

/// Makes `type` the registered version of `oid`, or removes the type if it is null. Returns the previous version, or
/// null if there was none. Thread-safe.
RegisteredTypePtr register_type(Oid oid, RegisteredTypePtr type);

/// Implements find_type() for the types that are not built in.
const TypeInfo* find_registered_type(Oid oid);

/// Sets StatementUse::draft_types. On return, no thread reads the previous drafts, so the caller may destroy them.
void set_draft_types(StatementUse& use, const DraftTypes* drafts);

/// Unpins the versions that have been replaced or dropped. Cheap if there are none.
/// REQUIRES: nothing runs for `use`, and what it has prepared is checked against the catalog before it runs again.
void unpin_outdated_types(StatementUse& use);

/// Returns the number of outdated versions that cannot be freed; see RegisteredType::is_permanent.
std::uint64_t leaked_type_versions();

}  // namespace aerolith
