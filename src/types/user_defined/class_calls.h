#pragma once

#include <map>
#include <memory>
#include <optional>
#include "common/result.h"
#include "types/type_info.h"

// Lets code that has no catalog find and call user-defined operator classes, through the session of the calling fiber.
namespace aerolith {

class StatementMeter;
struct Collation;

enum class ClassMethod : std::uint8_t { kBtree, kHash };

/// Calls the members of user-defined operator classes. The values have the type `type`, are not NULL, and can have a
/// tag (collation_tag.h). A call fails with 42883 if the class lacks the member, and with
/// 22004 if the member returns NULL.
class ClassCalls {
  public:
    virtual ~ClassCalls() = default;

    /// Returns the user-defined default class of exactly this type, or kInvalidOid.
    virtual Oid default_class(Oid type, ClassMethod method) = 0;
    /// Calls the comparison function of a B-tree class. `collation` is null for the default.
    virtual Result<int> compare(Oid btree_class, Oid type, const Collation* collation, Datum left,
                                Datum right) = 0;
    /// Compares two values of the subtype of the range type `range`.
    virtual Result<int> compare_bounds(Oid range, Datum left, Datum right) = 0;
    /// Calls the operator of a hash class.
    virtual Result<bool> equals(Oid hash_class, Oid type, Datum left, Datum right) = 0;
    /// Calls the 64-bit hash function of a hash class if there is a seed, and otherwise the 32-bit one.
    virtual Result<std::uint64_t> hash(Oid hash_class, Oid type, Datum value,
                                       std::optional<std::int64_t> seed) = 0;
};

/// Makes `calls` serve the fiber that runs under `meter`. Pass null before the meter is destroyed. Thread-safe.
void set_class_calls(const StatementMeter& meter, std::shared_ptr<ClassCalls> calls);
/// Returns the ClassCalls of the calling fiber. Returns null in parallel workers and outside of sessions.
std::shared_ptr<ClassCalls> running_class_calls();
/// Like running_class_calls(), but fails with 0A000, naming `type`, instead of returning null.
Result<std::shared_ptr<ClassCalls>> class_calls_for(Oid type);

/// The user-defined default classes of one database, by type and method.
using DefaultClasses = std::map<std::pair<Oid, ClassMethod>, Oid>;
/// Reports the default classes of a catalog before it is used. `committed_at` is the catalog's timestamp, or nullopt if
/// it may contain uncommitted changes. Thread-safe.
void publish_default_classes(Oid database, DefaultClasses classes,
                             std::optional<std::uint64_t> committed_at);
/// Returns the user-defined default class of `type` or of its base type, or kInvalidOid. Without a session, finds only
/// the committed classes of user-defined types. A scalar type without an order falls back to the class of a pseudo-type
/// such as anyelement.
Oid default_class_of(Oid type, ClassMethod method = ClassMethod::kBtree);
/// Returns the default hash class of `type` if that class defines the type's equality, or else kInvalidOid. As in
/// PostgreSQL, a B-tree class takes precedence, including the built-in one of composite types.
Oid equality_class_of(Oid type);

/// Records that this process has seen a type with a user-defined order. Thread-safe.
void note_user_order();
/// Returns false if no type has a user-defined order. Takes no lock.
bool may_have_user_orders();

}  // namespace aerolith
