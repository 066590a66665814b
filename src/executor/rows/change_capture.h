#pragma once

#include "catalog/catalog.h"
#include "executor/overflow/unread_values.h"
#include "executor/rows/index_writer.h"

// Appends records to a transaction's ChangeLog. On-disk format, little endian; do not change:
//
//   record = kind (u8) number (u32) string*         string = length (u32) bytes
namespace aerolith {

/// The kind of a record. Rows have the stored format, with all values inline unless a kReferences record precedes them.
enum class ChangeRecordKind : char {
    kInsert = 'I',  ///< table OID; the new row
    kUpdate = 'U',  ///< table OID; the old row, the new row
    /// Table OID; the old row, the middle of the new row. Before the second string come the numbers of leading and
    /// trailing bytes (u32 each) that the rows share.
    kPatch = 'V',
    kDelete = 'D',  ///< table OID; the old row
    /// 0; the numbers (i16 each) of the columns in which the next old row has a ValueReference, and the same for the next
    /// new row. The values are those before the transaction's commit.
    kReferences = 'L',
    kTruncate = 'T',    ///< kTruncate* flags; the table OIDs (u32 each)
    kMessage = 'M',     ///< 0; the prefix, the content
    kDefinition = 'R',  ///< table OID; the descriptor that applies to the following records
    kType = 'Y',        ///< type OID; the descriptor of a type that the next definition uses
    kRowType = 'W',     ///< type OID; like kType, with the descriptor of the type's relation
    kSchema = 'S',      ///< schema OID; the descriptor of a schema that the next definition uses
    /// OID of a publication or of one of its entries; its kClass, then its new descriptor unless it was dropped.
    kPublication = 'P',
    kConversion =
        'C',  ///< table OID; the numbers (i16 each) of the columns in which DDL has set all values
};
inline constexpr std::uint32_t kTruncateCascades = 1, kTruncateRestartsIdentity = 2;

/// Returns whether the changes of a relation belong in the change stream.
bool is_streamed(const RelationDescriptor& table);

/// Returns whether changes of the rows of `table` must be recorded. REQUIRES: it is locked for writing, or is new.
Result<bool> captures_rows(const RelationDescriptor& table, ExecContext& context);
/// Returns the row with the out-of-line values of the columns `unread` loaded, or nullopt if it refers to none.
Result<std::optional<Chunk>> load_captured_row(const TableFormat& format, const IndexedRow& row,
                                               std::span<const std::int16_t> unread,
                                               Transaction& transaction);
/// Records the change of a row; `before` is null for an insert, `after` for a delete. Returns true if it has left the
/// result of TableFormat::encode_row() for `after` in `encoded`.
/// REQUIRES: captures_rows() returned true, and the stored row has not been changed yet.
Result<bool> capture_row(const TableFormat& format, const IndexedRow* before,
                         const IndexedRow* after, const UnreadValues& unread, ExecContext& context,
                         std::string& encoded);
/// Records that DDL has computed new values for `columns` of the locked table, if the database has a slot.
Status capture_conversion(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                          Transaction& transaction);
/// Records a change of the catalog of `database` if it concerns a publication, and the database has a slot.
/// `descriptor` is empty if the object is dropped.
Status capture_catalog_change(Oid database, char object_class, Oid oid, std::string_view descriptor,
                              Transaction& transaction);
/// Records a TRUNCATE of the locked `tables` if the database has a slot.
Status capture_truncate(const std::vector<RelationPtr>& tables, std::uint32_t flags,
                        const Catalog& catalog, Transaction& transaction);
/// Records a logical message if the database has a slot.
Status capture_message(std::string_view prefix, std::string_view content, Transaction& transaction);

}  // namespace aerolith
