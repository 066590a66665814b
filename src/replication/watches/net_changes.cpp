#include "replication/watches/net_changes.h"

#include <cstring>

#include "catalog/value_bytes.h"
#include "common/bytes.h"
#include "security/hash.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

bool update_keeps_primary_key(const StreamChange& change) {
    const IndexDescriptor* key = change.table->primary_key();
    return key && std::ranges::all_of(key->columns, [&](const IndexColumn& column) {
               const auto at = static_cast<std::size_t>(column.number) - 1;
               const Value &before = change.old_row[at], &after = change.new_row[at];
               return !before.is_null() && !after.is_null() &&
                      value_bytes(before) == value_bytes(after);
           });
}

}  // namespace

std::size_t changed_row_bytes(const ChangeRow& row) {
    std::size_t bytes = row.size() * sizeof(Value);
    for (const Value& value : row)
        if (!value.is_null() && type_info(value.type().oid).physical == Physical::kBytes)
            bytes += value.as<std::string_view>().size();
    return bytes;
}

// The stream has no row identifiers, but equal rows are interchangeable.
NetChanges::Digest NetChanges::digest_of(const ChangeRow& row, const RelationDescriptor& table) {
    std::string text;
    append_little(text, table.oid);
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (table.columns[i].dropped || row[i].is_null()) continue;
        const std::string bytes = value_bytes(row[i]);
        append_little(text, static_cast<std::uint32_t>(i));
        append_little(text, static_cast<std::uint32_t>(bytes.size()));
        text += bytes;
    }
    Digest digest;
    std::memcpy(digest.data(), sha256(text).data(), sizeof digest);
    return digest;
}

void NetChanges::require_reset() {
    *this = NetChanges();
    needs_reset_ = true;
}

void NetChanges::add(std::uint64_t sequence, const StreamChange& change) {
    constexpr std::size_t kMaxEntries = 200'000;
    // A reported row is copied several times, and no role is charged for the copies.
    constexpr std::size_t kMaxRowBytes = 8 << 20;
    if (needs_reset_) return;
    if ((change.kind != StreamChange::Kind::kInsert &&
         changed_row_bytes(change.old_row) > kMaxRowBytes) ||
        (change.kind != StreamChange::Kind::kDelete &&
         changed_row_bytes(change.new_row) > kMaxRowBytes))
        return require_reset();
    const RelationDescriptor& table = *change.table;
    const RelationPtr& first = definitions_.try_emplace(table.oid, change.table).first->second;
    if (first != change.table &&
        !std::ranges::equal(first->columns, table.columns, {}, &ColumnDescriptor::dropped,
                            &ColumnDescriptor::dropped))
        return require_reset();
    if (change.kind != StreamChange::Kind::kInsert) {
        if (has_untracked_rows_) return require_reset();
        if (!written_.empty())
            if (const auto earlier = written_.extract(digest_of(change.old_row, table)))
                sequence = supersede(earlier.mapped(), sequence, change);
    }
    if (change.kind == StreamChange::Kind::kDelete) return;
    if (written_.size() + edits_.size() < kMaxEntries)
        written_.emplace(digest_of(change.new_row, table), sequence);
    else
        has_untracked_rows_ = true;
}

std::uint64_t NetChanges::supersede(std::uint64_t writer, std::uint64_t sequence,
                                    const StreamChange& change) {
    constexpr std::size_t kMaxFinalRowBytes = 8 << 20;
    Edit &first = edits_[writer], &second = edits_[sequence];
    first.hides_new = second.hides_old = true;
    DEBUG_ASSERT(!first.final_row || final_row_bytes_ >= changed_row_bytes(*first.final_row));
    if (first.final_row) final_row_bytes_ -= changed_row_bytes(*first.final_row);
    first.final_row.reset();
    // A new key must keep its place, after the change that has freed it. The two changes become a delete and an insert.
    if (change.kind == StreamChange::Kind::kDelete || final_row_bytes_ >= kMaxFinalRowBytes ||
        !update_keeps_primary_key(change))
        return sequence;
    first.final_row = change.new_row;
    final_row_bytes_ += changed_row_bytes(change.new_row);
    second.hides_new = true;
    return writer;
}

NetChanges::Rows NetChanges::rows_of(std::uint64_t sequence, const StreamChange& change) const {
    DEBUG_ASSERT(has_rows());
    Rows rows{change.kind == StreamChange::Kind::kInsert ? nullptr : &change.old_row,
              change.kind == StreamChange::Kind::kDelete ? nullptr : &change.new_row};
    const auto found = edits_.find(sequence);
    if (found == edits_.end()) return rows;
    const Edit& edit = found->second;
    if (edit.hides_old) rows.before = nullptr;
    if (edit.hides_new) rows.after = edit.final_row ? &*edit.final_row : nullptr;
    return rows;
}

}  // namespace aerolith
