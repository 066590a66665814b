#pragma once

#include <functional>
#include <set>
#include <unordered_map>

#include "catalog/acl.h"
#include "common/result.h"
#include "types/type.h"

namespace aerolith {

class NodeStorage;

/// Maps the OIDs and storage ids of a database to those of its copy. Types, locks, sequences and
/// shards are identified by these numbers across all databases, so a copy cannot keep them.
class Renumbering {
  public:
    /// Returns the role of this cluster that corresponds to a role of the source.
    using RoleMap = std::function<Result<Oid>(Oid role)>;

    Renumbering() = default;
    Renumbering(std::unordered_map<Oid, Oid> objects, RoleMap roles)
        : objects_(std::move(objects)), roles_(std::move(roles)) {}
    /// Allocates a new OID for each of `oids`, in the same order.
    static Result<Renumbering> allocate(const std::set<Oid>& oids, RoleMap roles,
                                        NodeStorage& storage);

    /// Returns `oid` itself if it is built in or was not given to allocate().
    Oid object(Oid oid) const;
    bool contains(Oid oid) const { return objects_.contains(oid); }
    const RoleMap& roles() const { return roles_; }
    /// Replaces the OIDs inside the encoded value `bytes` (catalog/value_bytes.h) with those of the copy. `type` is the
    /// value's type in the copy.
    /// REQUIRES: the copy's types are in the process-wide type registry.
    void translate(Oid type, std::span<char> bytes) const;

  private:
    void translate_array(std::span<char> bytes) const;
    void translate_range(Oid type, std::span<char> bytes) const;
    void translate_record(std::span<char> bytes) const;

    std::unordered_map<Oid, Oid> objects_;
    RoleMap roles_;
};

/// Maps `owner` and all grantees and grantors in `acl` through `role`.
Status map_roles(Oid& owner, std::optional<Acl>& acl, const Renumbering::RoleMap& role);

/// Returns whether values of the type contain the OID of an object, as regclass and regtype[] do.
bool names_objects(Oid type);
/// Returns whether Renumbering::translate() can change values of the type. Arrays and records also contain the OIDs of
/// their element and field types.
bool contains_oids(Oid type);

}  // namespace aerolith
