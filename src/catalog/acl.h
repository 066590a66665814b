#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"

namespace aerolith {

/// A bit mask of privileges, using PostgreSQL's bit positions. `kAclLetters` lists their letters in bit order.
using Privileges = std::uint16_t;
namespace privilege {
inline constexpr Privileges kInsert = 1 << 0, kSelect = 1 << 1, kUpdate = 1 << 2, kDelete = 1 << 3,
                            kTruncate = 1 << 4, kReferences = 1 << 5, kTrigger = 1 << 6,
                            kExecute = 1 << 7, kUsage = 1 << 8, kCreate = 1 << 9,
                            kTemporary = 1 << 10, kConnect = 1 << 11, kSet = 1 << 12,
                            kAlterSystem = 1 << 13, kMaintain = 1 << 14;
}
inline constexpr std::string_view kAclLetters = "arwdDxtXUCTcsAm";

/// The privileges that one role granted to another (PostgreSQL's aclitem).
struct AclItem {
    Oid grantee = kInvalidOid;  // 0 means PUBLIC
    Oid grantor = kInvalidOid;
    Privileges granted = 0;
    Privileges grantable = 0;  // the privileges granted WITH GRANT OPTION

    bool operator==(const AclItem&) const = default;
};
using Acl = std::vector<AclItem>;

/// The kinds of objects that have an ACL. BuiltInAcl stores the numeric value, so add new kinds at the end.
enum class AclKind : std::uint8_t {
    kTable,
    kSequence,
    kColumn,
    kSchema,
    kDatabase,
    kFunction,
    kLanguage,
    kType,
    kLargeObject,
    kTablespace,
    kForeignDataWrapper,
    kForeignServer,
    kParameter,
};

/// The initial privileges of the objects of one kind that a role creates (ALTER DEFAULT PRIVILEGES): a row of
/// pg_default_acl.
struct DefaultAcl {
    Oid oid = kInvalidOid;
    Oid role = kInvalidOid;
    // If invalid, `acl` applies in all schemas and replaces default_acl(). Otherwise it applies in this schema and is
    // added to the database-wide default.
    Oid schema = kInvalidOid;
    char object_type = 'r';  // pg_default_acl.defaclobjtype: r, S, f, T or n
    Acl acl;

    bool operator==(const DefaultAcl&) const = default;
};

/// The access list of a built-in object after a GRANT or REVOKE; see built_in_access.h.
struct BuiltInAcl {
    std::uint8_t kind = 0;  // the object's AclKind, as a number
    Oid object = kInvalidOid;
    std::int16_t column = 0;
    Acl acl;

    bool operator==(const BuiltInAcl&) const = default;
};

/// Returns all privileges that apply to objects of `kind`.
Privileges all_privileges(AclKind kind);
/// Returns the ACL of an object on which no GRANT or REVOKE has been run.
Acl default_acl(AclKind kind, Oid owner);
inline Acl effective_acl(const std::optional<Acl>& acl, AclKind kind, Oid owner) {
    return acl ? *acl : default_acl(kind, owner);
}
/// Returns the privilege with a name such as "SELECT" (case-insensitive), or 0 if there is none.
Privileges privilege_from_name(std::string_view name);
/// Returns the SQL name of a single privilege, or an empty string if `one` is not exactly one privilege.
std::string_view privilege_name(Privileges one);

}  // namespace aerolith
