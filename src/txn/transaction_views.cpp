// Lets a plan fragment on another node read as the statement's transaction does.
#include "txn/gateway/commit_groups.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {
namespace {

struct ExportedView {
    struct Write {
        std::string key;
        std::optional<std::string> row;  // nullopt for a deletion
        void fields(auto& archive) { archive(key, row); }
    };
    OracleTime snapshot;
    bool is_provisional = false;
    std::vector<Write> writes;
    void fields(auto& archive) { archive(snapshot, is_provisional, writes); }
};

}  // namespace

Result<std::optional<std::string>> Transaction::export_view(const Snapshot& snapshot,
                                                            std::span<const KeySpan> spans) {
    constexpr std::size_t kMaxBytes = 1u << 20;
    if (std::ranges::any_of(
            spans, [&](const KeySpan& span) { return manager_.rows_.is_local(span.start); }))
        return std::optional<std::string>();
    const CommitGroups* groups = manager_.rows_.groups();
    ExportedView view{{snapshot.timestamp, groups ? groups->host().system.applied() : Timestamp()},
                      is_provisional(snapshot)};
    std::size_t bytes = 0;
    const auto add = [&](std::string_view key, std::optional<std::string_view> row) {
        view.writes.push_back({std::string(key), std::optional<std::string>(row)});
        return (bytes += key.size() + row.value_or("").size()) <= kMaxBytes;
    };
    for (const KeySpan& span : write_set_ ? spans : spans.first(0)) {
        TRY(write_set_->scan(span, Direction::kForward, snapshot.visible_before, add));
        if (bytes > kMaxBytes) return std::optional<std::string>();
    }
    return std::optional(encode_fields(view));
}

Result<Snapshot> Transaction::import_view(std::string_view encoded) {
    ASSERT(options_.read_only && !has_snapshot_);
    const auto view = TRY(decode_fields<ExportedView>(encoded));
    CommitGroups* groups = manager_.rows_.groups();
    if (view.is_provisional && (!groups || basis_)) return read_restart();
    // This saves the call with which snapshot_as_of() would confirm the timestamp.
    if (groups && view.snapshot.system != Timestamp() && view.snapshot.timestamp > visible())
        TRY(groups->host().system.reach(view.snapshot, session_.cancel_));
    TRY(snapshot_as_of(view.snapshot.timestamp, HistoryScope::kRetainedTables));
    if (view.is_provisional) provisional_ = {view.snapshot.timestamp, groups->rows().next_ticket()};
    if (!view.writes.empty()) write_set_ = std::make_unique<WriteSet>();
    for (const auto& [key, row] : view.writes)
        write_set_->add(key, row.value_or(""), row ? WriteKind::kReplace : WriteKind::kErase,
                        command_);
    return advance_command();
}

}  // namespace aerolith
