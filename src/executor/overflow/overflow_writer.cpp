#include "executor/overflow/overflow_writer.h"

#include <set>

#include "storage/segments/row_shape.h"

namespace aerolith {
namespace {

/// Empty: it is NULL, or not large.
std::string_view large_document(const IndexedRow& row, std::size_t position) {
    const VectorView values = row.rows.columns[position].view();
    if (values.is_null(row.row)) return {};
    const auto document = values.get<std::string_view>(row.row);
    return document.size() >= kLargeDocumentBytes ? document : std::string_view();
}

}  // namespace

bool OverflowWriter::may_have_roots(const IndexedRow& row) const {
    return std::ranges::any_of(format_.documents(), [&](const TableFormat::Documents& column) {
        return !column.position || !large_document(row, *column.position).empty();
    });
}

Result<OverflowWriter::OldRoots> OverflowWriter::old_roots(const IndexedRow* row) {
    OldRoots old{{}, context_.snapshot};
    if (!row || !may_have_roots(*row)) return old;
    const LatestVersion version = TRY(context_.transaction.latest(row->key, row_));
    if (!version.exists()) return old;
    old.snapshot = TRY(context_.transaction.snapshot_with(version));
    TRY(format_.shape()->check(row_.view()));
    for (const TableFormat::Documents& column : format_.documents()) {
        const RowValue value =
            format_.shape()->value(row_.view(), static_cast<std::size_t>(column.number) - 1);
        if (!value.is_null && DocumentRoot::is_one(value.bytes))
            old.roots[column.number] = DocumentRoot::decode(value.bytes);
    }
    return old;
}

Status OverflowWriter::encode_row(const IndexedRow* before, const IndexedRow& after,
                                  std::string& out) {
    OldRoots old = TRY(old_roots(before));
    Chunk stored;
    for (const auto [number, position] : format_.documents()) {
        const std::string_view document = position ? large_document(after, *position) : "";
        if (document.empty()) continue;
        const auto had = old.roots.extract(number);
        DocumentRoot root = had ? had.mapped() : DocumentRoot();
        if (!had) root.number = static_cast<std::uint64_t>(TRY(context_.row_ids.next_row_ids(1)));
        if (!had || document != large_document(*before, *position)) {
            DocumentPieces pieces = split_document(JsonbView(document));
            const DocumentRoot replaced{root.number, std::exchange(root.top, pieces.top)};
            TRY(replace(replaced, old.snapshot, std::move(pieces)));
        }
        if (stored.size == 0)
            (stored = after.rows)
                .select(std::make_shared<Selection>(1, static_cast<std::uint32_t>(after.row)));
        const std::string bytes = root.encode();
        stored.columns[*position] = Vector::constant(
            Value::from({type_oid::kJsonb}, Physical::kBytes, Datum::of<std::string_view>(bytes)));
    }
    format_.encode_row(stored.size ? stored : after.rows, stored.size ? 0 : after.row, out);
    return erase_all(old);
}

Status OverflowWriter::erase(const IndexedRow& row) {
    return erase_all(TRY(old_roots(&row)));
}

Status OverflowWriter::erase_all(const OldRoots& old) {
    for (const auto& [number, root] : old.roots) TRY(replace(root, old.snapshot, {}));
    return {};
}

/// Goes down the old tree as far as it differs. All below a piece that stays stays, too.
Status OverflowWriter::replace(const DocumentRoot& old, const Snapshot& snapshot,
                               DocumentPieces pieces) {
    StoredPieces stored(format_.table(), old.number, context_.transaction, snapshot);
    std::set<std::string_view> met;
    std::vector<std::string_view> names;
    if (!old.top.empty()) names.push_back(old.top);
    while (!names.empty()) {
        const std::vector<std::string_view> level = std::exchange(names, {});
        if (pieces.by_name.empty()) TRY(stored.expect(level));
        for (std::string_view name : level) {
            if (!met.insert(name).second) continue;
            const auto kept = pieces.by_name.find(name);
            const bool stays = kept != pieces.by_name.end();
            TRY(append_piece_names(stays ? std::string_view(kept->second) : TRY(stored.piece(name)),
                                   names));
            if (!stays) TRY(context_.transaction.erase(stored.key_of(name)));
        }
    }
    for (const auto& [name, piece] : pieces.by_name)
        if (!met.contains(name))
            TRY(context_.transaction.put(stored.key_of(name), piece, PutKind::kInsertNew));
    return {};
}

}  // namespace aerolith
