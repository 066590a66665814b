#pragma once

#include "catalog/catalog.h"
#include "catalog/descriptor_codec.h"
#include "ddl/catalog/resident_descriptors.h"
#include "txn/transaction.h"

namespace aerolith {

class MvccStore;

// Catalog rows are stored in the ordered key-value store, like table rows. This on-disk format must not change.
//
//   descriptors  index 1: database (u32 BE, 0 for shared objects) class (u8) object (u32 BE)
//                -> descriptor
//   names        index 2: database (u32 BE) class (u8) parent (u32 BE) name 00
//                -> object (u32 LE)
//   class        d database | u role | s schema | r relation (its indexes have names only)
//                | t statistics | the kClass of a descriptor of catalog/object_kinds.h
inline constexpr IndexId kDescriptorIndex = 1;
inline constexpr IndexId kNameIndex = 2;
inline constexpr IndexId kFirstUserIndex = 16384;

/// The class byte of a catalog key, which identifies the kind of object.
enum class ObjectClass : char {
    kDatabase = 'd',
    kRole = 'u',
    kSchema = 's',
    kRelation = 'r',
    kStatistics = 't',
    kFunction = FunctionDescriptor::kClass,
    kType = TypeDescriptor::kClass,
    kCollation = CollationDescriptor::kClass,
    kOperatorClass = OperatorClassDescriptor::kClass,
    kOperatorFamily = OperatorFamilyDescriptor::kClass,
    kParameterAcl = ParameterAclDescriptor::kClass,
    kResourceGroup = ResourceGroupDescriptor::kClass,
    kTablespace = TablespaceDescriptor::kClass,
    kUserMapping = UserMappingDescriptor::kClass,
};

template <ObjectDescriptor Descriptor>
constexpr ObjectClass class_of(const Descriptor&) {
    return static_cast<ObjectClass>(Descriptor::kClass);
}

/// Returns whether objects of the class belong to the cluster instead of one database.
constexpr bool is_shared(ObjectClass object_class) {
    using enum ObjectClass;
    return object_class == kDatabase || object_class == kRole || object_class == kTablespace ||
           object_class == kParameterAcl || object_class == kResourceGroup;
}

/// The object class and OID encoded at the end of a descriptor key.
struct DescriptorKey {
    ObjectClass object_class;
    Oid oid;
};
/// Decodes a descriptor key. Fails with XX001 if the key has the wrong length.
Result<DescriptorKey> parse_descriptor_key(std::string_view key);

/// Decodes a catalog row into `catalog`, unless it has planner statistics. `catalog` may describe another cluster, so
/// its types are not registered in this process, where the same OIDs may denote other types. Statements cannot be bound
/// against such a catalog.
Status decode_foreign_catalog_row(std::string_view key, std::string_view row, Catalog& catalog);

/// Returns true if `key` is the descriptor key of `database` or the name-index key of the database name `name`.
bool is_key_of_database(std::string_view key, Oid database, std::string_view name);

/// Reads and writes catalog rows through a transaction, so that DDL commits, rolls back and takes row locks like any
/// data change.
class CatalogStore {
  public:
    /// The catalogs that are loaded read the statistics of columns from `statistics`, and have none if it is null.
    CatalogStore(Transaction& transaction, Oid database, MvccStore* statistics = nullptr)
        : transaction_(transaction), database_(database), statistics_(statistics) {}

    /// Called before a descriptor is written, with its new cost. An error prevents the write.
    std::function<Status(Oid scope, DescriptorKey key, DefinitionCost cost)> admit;

    /// Loads the whole catalog, including all changes committed by `now` and the transaction's own changes. As in
    /// PostgreSQL, catalog reads do not use the statement's snapshot.
    Result<std::shared_ptr<Catalog>> load(Timestamp now);

    /// Loads the catalog as of `now` incrementally, by copying `older` and rereading `keys`. `keys` must include every
    /// catalog row that has changed since `older` was read.
    Result<std::shared_ptr<Catalog>> load(Timestamp now, const Catalog& older,
                                          std::span<const std::string> keys);
    /// Adds the objects of the store's database, as of `catalog.read_at()`, to a catalog that has only the shared ones.
    Status add_database(Catalog& catalog);
    /// Returns a copy of `catalog` with the transaction's uncommitted writes to `keys` applied.
    Result<std::shared_ptr<Catalog>> with_own_changes(const Catalog& catalog,
                                                      std::span<const std::string> keys);
    /// Returns the database of a descriptor key, kInvalidOid for a shared object, or nullopt for any other key.
    static std::optional<Oid> scope_of_descriptor(std::string_view key);
    /// Returns true if `key` is the descriptor key of a shared object or of an object in `database`.
    static bool is_in_catalog(std::string_view key, Oid database);
    /// Returns the OIDs of this catalog's descriptor keys among `keys`, sorted and without duplicates.
    std::vector<Oid> objects_at(std::span<const std::string> keys) const;

    /// Sets the read timestamp of the catalog on which later writes are based. put() and erase() fail with 40001 if
    /// another transaction changed the descriptor after that timestamp.
    void set_read_at(std::uint64_t timestamp) { read_at_ = timestamp; }
    /// Returns and clears the commit timestamp of the concurrent change that last made put() or erase() fail with
    /// 40001. Returns nullopt if there was no conflict since the previous call.
    std::optional<Timestamp> take_conflict() { return std::exchange(conflict_, std::nullopt); }

    /// Adds an object to LockOwner::private_objects. Its catalog rows, or for a schema its names, are then written without
    /// locks, and leave no trace in the commit if the transaction removes them again.
    void make_private(Oid object);

    /// Reserves `name` for the object `oid` within `parent`, such as its schema. Returns false if another object has
    /// that name. Waits for any transaction that is reserving or releasing the same name.
    Result<bool> claim_name(ObjectClass object_class, Oid parent, std::string_view name, Oid oid);
    Status release_name(ObjectClass object_class, Oid parent, std::string_view name);

    Status put(const DatabaseDescriptor& database);
    Status put(const SchemaDescriptor& schema);
    Status put(const RoleDescriptor& role);
    Status put(const RelationDescriptor& relation);
    Status put(const TypeDescriptor& type);
    Status put(const ObjectDescriptor auto& object) {
        return write_descriptor(class_of(object), object);
    }
    Status put(Oid table, const TableStatistics& statistics);
    Status erase(ObjectClass object_class, Oid oid);
    /// Returns the keys of the descriptors that were put or erased, in order of the calls. Includes changes that have
    /// since been rolled back.
    std::span<const std::string> changes() const { return changes_; }

    /// Returns the key span that holds this database's descriptors of `object_class`.
    KeySpan descriptors_of(ObjectClass object_class) const;
    /// Returns the key of one descriptor.
    std::string descriptor_key(ObjectClass object_class, Oid oid) const;

  private:
    Oid scope_of(ObjectClass object_class) const;
    std::string name_key(ObjectClass object_class, Oid parent, std::string_view name) const;
    Status write(ObjectClass object_class, Oid oid, std::string_view bytes);
    Status write_descriptor(ObjectClass object_class, const auto& descriptor) {
        std::size_t memory = 0;
        const std::string bytes = encode_descriptor(descriptor, memory);
        if (admit)
            TRY(admit(scope_of(object_class), {object_class, descriptor.oid},
                      definition_cost(descriptor, memory)));
        return write(object_class, descriptor.oid, bytes);
    }
    bool is_private(ObjectClass object_class, Oid object) const;
    Status retain_rows(const RelationDescriptor& table);
    Status lock_unchanged(ObjectClass object_class, std::string_view key, RowLockMode mode);
    Status load_scope(Oid scope, Catalog& catalog);

    Transaction& transaction_;
    Oid database_;
    MvccStore* statistics_;
    std::uint64_t read_at_ = UINT64_MAX;
    std::vector<std::string> changes_;
    std::optional<Timestamp> conflict_;
};

}  // namespace aerolith
