#pragma once

#include <functional>

#include "catalog/large_object.h"
#include "executor/statements/catalog_view.h"

namespace aerolith {

class StatementContext;

// Large objects are rows of the system, which all nodes have. On disk: never change.
//
//   objects  index 4: database (u32 BE) object (u32 BE) -> descriptor
//   pages    index 5: database (u32 BE) object (u32 BE) page (u32 BE) -> up to 2,048 bytes
//
// Bytes before the end of the last page that no page has are zeros.
inline constexpr IndexId kLargeObjectIndex = 4;
inline constexpr IndexId kLargeObjectPageIndex = 5;

/// Reads and changes the large objects of a database through the statement's transaction.
class LargeObjectStore {
  public:
    static constexpr std::int64_t kPageBytes = 2048;
    static constexpr std::int64_t kMostBytes = INT32_MAX * kPageBytes;

    explicit LargeObjectStore(CatalogView& context)
        : LargeObjectStore(context, context.database()) {}
    LargeObjectStore(CatalogView& context, Oid database) : context_(context), database_(database) {}

    /// Everything committed by now, and all that the transaction has written.
    Snapshot now() const;

    /// 42704: there is none.
    Result<LargeObjectDescriptor> get(const Snapshot& snapshot, Oid object);
    Result<std::optional<LargeObjectDescriptor>> find(const Snapshot& snapshot, Oid object);
    /// To change it: its newest descriptor, which nobody else changes until the transaction ends.
    Result<LargeObjectDescriptor> lock(Oid object);
    /// One of the current role, without bytes. An `object` of 0 takes an OID that is free.
    Result<Oid> create(Oid object, StatementContext& statement);
    /// REQUIRES: lock()
    Status put(const LargeObjectDescriptor& object);
    Status erase(Oid object);
    Status for_each(const std::function<Status(const LargeObjectDescriptor&)>& use);

    Result<std::int64_t> size(const Snapshot& snapshot, Oid object);
    /// Fewer bytes than asked for only at the end.
    Result<std::string> read(const Snapshot& snapshot, Oid object, std::int64_t offset,
                             std::int64_t size);
    /// Those who write to an object, or drop it, wait for each other.
    Status write(Oid object, std::int64_t offset, std::string_view bytes);
    /// Cuts it off, or adds zeros.
    Status resize(Oid object, std::int64_t size);
    /// `page` counts from 0.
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
