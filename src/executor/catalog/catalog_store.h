#pragma once

#include "catalog/catalog.h"
#include "catalog/descriptor_codec.h"
#include "txn/transaction.h"

namespace aerolith {

// Catalog rows, in the ordered store like any table's. On disk: never change.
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

enum class ObjectClass : char {
    kDatabase = 'd',
    kRole = 'u',
    kSchema = 's',
    kRelation = 'r',
    kStatistics = 't',
    kFunction = FunctionDescriptor::kClass,
    kType = TypeDescriptor::kClass,
};

template <ObjectDescriptor Descriptor>
constexpr ObjectClass class_of(const Descriptor&) {
    return static_cast<ObjectClass>(Descriptor::kClass);
}

/// Class and OID at the end of a descriptor's key.
struct DescriptorKey {
    ObjectClass object_class;
    Oid oid;
};
/// Fails with XX001 if the key has the wrong length.
Result<DescriptorKey> parse_descriptor_key(std::string_view key);

/// Adds what a table's definition may name to a catalog that may be another cluster's. Its types do not
/// become known to the process, where their OIDs may mean others: nothing can be bound to it.
Status decode_apart(std::string_view key, std::string_view row, Catalog& catalog);

/// Whether it is the key of that database's descriptor, or of that name among those of databases.
bool is_key_of_database(std::string_view key, Oid database, std::string_view name);

/// Reads and changes catalog rows through a transaction, so that DDL commits, rolls back and locks
/// like data.
class CatalogStore {
  public:
    CatalogStore(Transaction& transaction, Oid database)
        : transaction_(transaction), database_(database) {}

    /// Everything committed by now and the transaction's own changes: PostgreSQL's catalog reads do
    /// not follow the statement's snapshot either.
    Result<std::shared_ptr<Catalog>> load(Timestamp now);

    /// The same, made of an older one. `keys`: at least those of all rows that have changed since.
    Result<std::shared_ptr<Catalog>> load(Timestamp now, const Catalog& older,
                                          std::span<const std::string> keys);
    /// `catalog` with what the transaction has written under these keys.
    Result<std::shared_ptr<Catalog>> with_own_changes(const Catalog& catalog,
                                                      std::span<const std::string> keys);
    /// Whether the key is that of a descriptor which the catalog of this database has.
    static bool is_in_catalog(std::string_view key, Oid database);
    /// Of the descriptors among these keys; ascending, each once.
    std::vector<Oid> objects_at(std::span<const std::string> keys) const;

    /// The descriptors that are put from here on are made of those of a catalog read then. One that
    /// somebody else has changed since is not put or erased: 40001.
    void set_read_at(std::uint64_t timestamp) { read_at_ = timestamp; }
    /// When that was, if it was why something was not put or erased since this was asked last.
    std::optional<Timestamp> take_conflict() { return std::exchange(conflict_, std::nullopt); }

    /// Takes a name for the transaction: false when another object has it. Waits for a transaction
    /// that is taking or giving up the same name.
    Result<bool> claim_name(ObjectClass object_class, Oid parent, std::string_view name, Oid oid);
    Status release_name(ObjectClass object_class, Oid parent, std::string_view name);

    Status put(const DatabaseDescriptor& database);
    Status put(const SchemaDescriptor& schema);
    Status put(const RoleDescriptor& role);
    Status put(const RelationDescriptor& relation);
    Status put(const TypeDescriptor& type);
    Status put(const ObjectDescriptor auto& object) {
        return write(class_of(object), object.oid, encode_descriptor(object));
    }
    Status put(Oid table, const TableStatistics& statistics);
    Status erase(ObjectClass object_class, Oid oid);
    /// Keys of the descriptors that were put or erased, in that order, undone ones included.
    std::span<const std::string> changes() const { return changes_; }

    /// Where the descriptors of the database's objects of a class lie.
    KeySpan descriptors_of(ObjectClass object_class) const;
    /// Returns the key of one descriptor.
    std::string descriptor_key(ObjectClass object_class, Oid oid) const;

  private:
    Oid scope_of(ObjectClass object_class) const;
    std::string name_key(ObjectClass object_class, Oid parent, std::string_view name) const;
    Status write(ObjectClass object_class, Oid oid, std::string_view bytes);
    Status retain_rows(const RelationDescriptor& table);
    Status lock_unchanged(ObjectClass object_class, std::string_view key);
    Status load_scope(const Snapshot& snapshot, Oid scope, Catalog& catalog);

    Transaction& transaction_;
    Oid database_;
    std::uint64_t read_at_ = UINT64_MAX;
    std::vector<std::string> changes_;
    std::optional<Timestamp> conflict_;
};

}  // namespace aerolith
