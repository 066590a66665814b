#pragma once

#include <functional>

#include "catalog/large_object.h"
#include "ddl/catalog/catalog_view.h"

namespace aerolith {

class StatementContext;

// Large objects are stored as system rows, which are replicated to every node. This on-disk format must not change.
//
//   objects  index 4: database (u32 BE) object (u32 BE) -> descriptor
//   pages    index 5: database (u32 BE) object (u32 BE) page (u32 BE) -> up to 2,048 bytes
//
// Objects are sparse: bytes before the end of the last page that no page stores read as zeros.
inline constexpr IndexId kLargeObjectIndex = 4;
inline constexpr IndexId kLargeObjectPageIndex = 5;

/// Reads and changes the large objects of a database through the statement's transaction.
class LargeObjectStore {
  public:
    static constexpr std::int64_t kPageBytes = 2048;
    static constexpr std::int64_t kMaxBytes = INT32_MAX * kPageBytes;

    explicit LargeObjectStore(CatalogView& context)
        : LargeObjectStore(context, context.database()) {}
    LargeObjectStore(CatalogView& context, Oid database) : context_(context), database_(database) {}

    /// Returns a snapshot that sees all committed data and all of the transaction's own writes.
    Snapshot now() const;

    /// Returns the descriptor of `object`. Fails with 42704 if the object does not exist.
    Result<LargeObjectDescriptor> get(const Snapshot& snapshot, Oid object);
    Result<std::optional<LargeObjectDescriptor>> find(const Snapshot& snapshot, Oid object);
    /// Locks the descriptor of `object` until the transaction ends and returns its latest version. Fails with 42704 if
    /// the object does not exist.
    Result<LargeObjectDescriptor> lock(Oid object);
    /// Creates an empty large object owned by the current role and returns its OID. If `object` is 0, allocates an
    /// unused OID. Fails with 23505 if `object` already exists.
    Result<Oid> create(Oid object, StatementContext& statement);
    /// Stores the descriptor. REQUIRES: the caller has called lock() on the object.
    Status put(const LargeObjectDescriptor& object);
    Status erase(Oid object);
    using UseObject = std::function<Status(const LargeObjectDescriptor&)>;
    Status for_each(const Snapshot& snapshot, const UseObject& use);
    /// Visits the objects in the statement's snapshot.
    Status for_each(const UseObject& use) {
        return for_each(context_.transaction().snapshot(), use);
    }

    Result<std::int64_t> size(const Snapshot& snapshot, Oid object);
    /// Reads up to `size` bytes at `offset`. Returns fewer bytes only at the end of the object.
    Result<std::string> read(const Snapshot& snapshot, Oid object, std::int64_t offset,
                             std::int64_t size);
    /// Writes `bytes` at `offset`. Blocks while another transaction is writing to or dropping the object.
    Status write(Oid object, std::int64_t offset, std::string_view bytes);
    /// Truncates the object to `size` bytes, or extends it with zeros.
    Status resize(Oid object, std::int64_t size);
    /// Callback of for_each_page(). Page numbers start at 0.
    using UsePage = std::function<Status(Oid object, std::int32_t page, std::string_view bytes)>;
    Status for_each_page(const UsePage& use);

  private:
    std::string prefix(IndexId index) const;
    std::string object_key(Oid object) const;
    std::string pages_prefix(Oid object) const;
    std::string page_key(Oid object, std::int64_t page) const;
    Status lock_pages(Oid object);
    using UseRow = std::function<Status(std::string_view key, std::string_view row)>;
    Status scan(const Snapshot& snapshot, KeySpan span, const UseRow& use);
    Status erase_pages(Oid object, std::int64_t first_page);

    CatalogView& context_;
    const Oid database_;
};

}  // namespace aerolith
