#include "storage/mvcc/tombstone_skipper.h"

#include "common/statement_meter.h"
#include "storage/cache/index_summary.h"

namespace aerolith {

void TombstoneSkipper::seek_to_edge(StoreIterator& rows) {
    if (is_forward())
        rows.seek(edge_);
    else
        rows.seek_before(edge_);
    starts_at_edge_ = true;
    tombstones_ = 0;
}

void TombstoneSkipper::start(StoreIterator& rows) {
    edge_ = is_forward() ? span_.start : span_.end;
    if (std::optional<KeySpan> known = ranges_.find(edge_, direction_, at_)) {
        edge_ = std::move(is_forward() ? known->end : known->start);
        follows_range_ = true;
    }
    seek_to_edge(rows);
}

Status TombstoneSkipper::skip(StoreIterator& rows) {
    const std::string_view key = rows.key();
    if (tombstones_ > 0 && index_of_key(key) != index_of_key(reached_)) TRY(end_run());
    ++total_;
    const bool is_first = tombstones_++ == 0;
    if (is_first && (!starts_at_edge_ || index_of_key(key) != index_of_key(edge_))) {
        edge_ = key;
        if (!is_forward()) edge_ += '\0';
        follows_range_ = false;
    }
    // Single tombstones between rows are common, and must not cost a lookup each.
    if ((is_first && starts_at_edge_) || tombstones_ % kMinRun == 4) {
        (reached_ = key) += '\0';
        if (std::optional<KeySpan> known =
                ranges_.find(is_forward() ? key : reached_, direction_, at_)) {
            // The gap between two ranges is recorded however short it is, so that they can merge.
            if (follows_range_ || tombstones_ >= kMinRun)
                TRY(record_up_to(is_forward() ? known->start : known->end));
            edge_ = std::move(is_forward() ? known->end : known->start);
            follows_range_ = true;
            seek_to_edge(rows);
            return {};
        }
    }
    reached_ = key;
    if (is_forward()) reached_ += '\0';
    if (tombstones_ == kMaxRun) {
        TRY(record_run());
        edge_ = reached_;
        starts_at_edge_ = follows_range_ = true;
        if (const StatementUse* use = StatementMeter::running_use();
            use && use->stop.is_cancelled())
            return use->stop.error();
    }
    if (is_forward())
        rows.next();
    else
        rows.previous();
    return {};
}

Status TombstoneSkipper::record_run() {
    return std::exchange(tombstones_, 0) >= kMinRun ? record_up_to(reached_) : Status();
}

Status TombstoneSkipper::record_up_to(const std::string& far_edge) {
    return ranges_.record(is_forward() ? KeySpan{edge_, far_edge} : KeySpan{far_edge, edge_});
}

}  // namespace aerolith
