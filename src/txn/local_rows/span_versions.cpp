#include "txn/local_rows/span_versions.h"

namespace aerolith {

static Result<bool> is_expired_history(const MvccStore& store, const StoreIterator& history) {
    return TRY(read_version_head(history.value())).timestamp <= store.horizon_of(history.key());
}

// The result ends at a row's key, which never lies between another row and its history.
Result<MeasuredSpan> measure_leading_rows(MvccStore& store, const KeySpan& span,
                                          std::size_t bytes) {
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    const auto history = store.engine().iterate(Family::kHistory, span.start, span.end);
    MeasuredSpan part{span};
    history->seek(span.start);
    for (rows->seek(span.start); rows->valid() && part.bytes < bytes;) {
        part.bytes += rows->key().size() + rows->value().size();
        rows->next();
        for (; history->valid() && (!rows->valid() || history->key() < rows->key());
             history->next())
            if (!TRY(is_expired_history(store, *history)))
                part.bytes += history->key().size() + history->value().size();
    }
    TRY(rows->status());
    TRY(history->status());
    if (rows->valid()) part.span.end = rows->key();
    return part;
}

Result<SpanVersions> read_span_versions(MvccStore& store, const SpanSet& keys) {
    SpanVersions result{keys, {}};
    for (const KeySpan& span : keys) {
        for (const bool is_history : {false, true}) {
            const auto each = store.engine().iterate(is_history ? Family::kHistory : Family::kRows,
                                                     span.start, span.end);
            for (each->seek(span.start); each->valid(); each->next())
                if (!is_history || !TRY(is_expired_history(store, *each)))
                    result.versions.push_back(
                        {is_history, std::string(each->key()), std::string(each->value())});
            TRY(each->status());
        }
    }
    return result;
}

}  // namespace aerolith
