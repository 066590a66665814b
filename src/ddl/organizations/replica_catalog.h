#pragma once

#include <map>
#include <set>

#include "ddl/catalog/catalog_store.h"

namespace aerolith {

/// The decoded key of a descriptor.
struct DescriptorAddress {
    Oid database = kInvalidOid;  ///< kInvalidOid for a shared object
    ObjectClass kind = ObjectClass::kRelation;
    Oid oid = kInvalidOid;

    /// Returns nullopt for any key but that of a descriptor.
    static std::optional<DescriptorAddress> of_key(std::string_view key);
    std::string key() const;
    /// Returns the address of another object of the same database.
    DescriptorAddress sibling(ObjectClass other_kind, Oid other) const {
        return {database, other_kind, other};
    }
    auto operator<=>(const DescriptorAddress&) const = default;
};

/// The parts of a descriptor on which the authority of nodes depends. Pointers to other objects are OIDs.
struct ObjectSummary {
    std::string name;
    Oid owner = kInvalidOid, schema = kInvalidOid;
    Acl acl;  ///< the effective ACL, followed by those of the columns
    /// The OIDs and index ids that belong to the object, except for the indexes of temporary tables.
    std::set<std::uint32_t> ids;
    std::vector<Oid> parents;
    std::vector<Oid> referenced;     ///< by foreign keys
    std::vector<Oid> cascades_from;  ///< the referenced tables whose changes can change this table
    std::vector<Oid> writes_to;      ///< all that a view's query or a rule uses as the owner
    std::vector<Oid> triggers;       ///< the functions of the triggers, or of an event trigger
    /// The argument types of a function or operator, or the source and target of a cast.
    std::vector<Oid> signature;
    /// The tables, types and other objects whose behavior the object changes, or that are dropped with it.
    std::vector<Oid> attached_to;
    /// For a cast or a range type's constructor: the types whose owners control it, in place of `owner`.
    std::vector<Oid> owning_types;
    bool is_security_definer = false, is_endorsed = false;
    bool needs_superuser = false;  ///< to define it, like a function that names native code

    /// Returns nullopt if `row` is not a descriptor for `address`.
    static std::optional<ObjectSummary> of(const DescriptorAddress& address, std::string_view row);
};

/// Returns the newest version of a row in this node's store, or nullopt if there is no live one.
Result<std::optional<std::string>> read_newest_row(MvccStore& store, std::string_view key);
/// Calls `visit` with the key and the newest version of each live row whose key begins with `prefix`.
Status for_each_newest_row(MvccStore& store, const std::string& prefix,
                           const std::function<void(std::string_view, std::string_view)>& visit);

/// The catalog of all databases as this node has applied it. Unlike the catalogs of sessions, it needs no transaction,
/// registers no types, and omits the rows that do not decode. Not thread-safe.
class ReplicaCatalog {
  public:
    explicit ReplicaCatalog(MvccStore& store) : store_(store) {}

    /// Reports that these rows have changed, or any if `keys` is null.
    void invalidate(const std::vector<std::string>* keys);
    /// Applies the reported changes, and loads the roles. Returns whether anything may have changed.
    Result<bool> refresh();
    /// Loads the other objects, unless they are loaded. REQUIRES: refresh() has been called since invalidate().
    Status load_objects();

    /// Returns a catalog that has only roles.
    const Catalog& roles() const { return roles_; }
    const std::map<DescriptorAddress, ObjectSummary>& objects() const { return objects_; }
    /// Returns nullptr if the object does not exist.
    const ObjectSummary* find(const DescriptorAddress& address) const;
    /// Returns the objects that have `id` among ObjectSummary::ids.
    std::vector<DescriptorAddress> holders_of(std::uint32_t id) const;

  private:
    void add(const DescriptorAddress& address, std::string_view row);
    void remove(const DescriptorAddress& address);
    Status load(const std::string& prefix);

    MvccStore& store_;
    bool has_roles_ = false, has_objects_ = false;
    std::set<DescriptorAddress> stale_;
    Catalog roles_;
    std::map<DescriptorAddress, ObjectSummary> objects_;
    std::multimap<std::uint32_t, DescriptorAddress> holders_;
};

}  // namespace aerolith
