#include "storage/mvcc/history_reader.h"

#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

Result<bool> HistoryReader::get(std::string_view key, Timestamp at, std::string_view& row) {
    if (!TRY(find(key, at))) return false;
    row = iterator_->value().substr(VersionHead::kBytes);
    return true;
}

Result<bool> HistoryReader::get_version(std::string_view key, Timestamp at, std::string& version) {
    if (!TRY(find(key, at))) return false;
    VersionHead head = TRY(read_version_head(iterator_->value()));
    const std::string_view found = iterator_->key();
    head.timestamp = {
        ~load_big<std::uint64_t>(found.data() + found.size() - sizeof(std::uint64_t))};
    version.resize(VersionHead::kBytes);
    head.store(version.data());
    version.append(iterator_->value().substr(VersionHead::kBytes));
    return true;
}

Result<bool> HistoryReader::find(std::string_view key, Timestamp at) {
    target_.assign(key);
    append_history_suffix(target_, at);
    // A scan looks up keys in order, so the target is often a step or two ahead. A step costs a fifth of a seek.
    constexpr int kSteps = 4;
    if (positioned_ && iterator_->valid() && iterator_->key() <= target_) {
        for (int step = 0; step < kSteps && iterator_->valid() && iterator_->key() < target_;
             ++step)
            iterator_->next();
        if (iterator_->valid() && iterator_->key() < target_) iterator_->seek(target_);
    } else {
        iterator_->seek(target_);
    }
    positioned_ = true;
    TRY(iterator_->status());
    if (!iterator_->valid()) return false;
    std::string_view found = iterator_->key();
    if (found.size() != target_.size() || !found.starts_with(key)) return false;
    VersionHead head = TRY(read_version_head(iterator_->value()));
    // If the version was superseded at or before `at`, the row was deleted at that timestamp.
    return !head.deleted && head.timestamp > at;
}

}  // namespace aerolith
