#include "ddl/alter_table/change_journal.h"

#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

constexpr std::size_t kBatch = 500;

/// Iterates over journal entries one at a time.
class Entries {
  public:
    Entries(std::unique_ptr<ScanCursor> cursor) : cursor_(std::move(cursor)) {}

    /// Advances to the next entry. Returns false at the end.
    Result<bool> next() {
        if (++position_ < batch_.size()) return true;
        position_ = 0;
        TRY(cursor_->next(batch_, kBatch));
        return !batch_.empty();
    }
    std::string_view key() const { return batch_.key(position_); }
    std::string_view change() const { return batch_.value(position_); }

  private:
    std::unique_ptr<ScanCursor> cursor_;
    KeyValueBatch batch_;
    std::size_t position_ = 0;
};

}  // namespace

ChangeJournal::ChangeJournal(IndexId journal, IndexId storage)
    : prefix_(index_prefix(journal)), row_prefix_(index_prefix(storage)) {}

/// An entry with the same value in both snapshots was not written between them.
Result<std::size_t> ChangeJournal::read(Transaction& transaction,
                                        const std::optional<Snapshot>& since, const Snapshot& until,
                                        const std::function<Status(const Keys&)>& each) const {
    const KeySpan span = KeySpan::of_prefix(prefix_);
    Entries now(TRY(transaction.scan(until, span)));
    std::optional<Entries> before;
    if (since) before.emplace(TRY(transaction.scan(*since, span)));
    bool has_before = before && TRY(before->next());
    Keys keys;
    std::size_t size = 0;
    for (; TRY(now.next()); ++size) {
        while (has_before && before->key() < now.key()) has_before = TRY(before->next());
        const bool is_old =
            has_before && before->key() == now.key() && before->change() == now.change();
        if (is_old) continue;
        keys.push_back(row_prefix_ + std::string(now.key().substr(prefix_.size())));
        if (keys.size() < kBatch) continue;
        TRY(each(keys));
        keys.clear();
    }
    if (!keys.empty()) TRY(each(keys));
    return size;
}

}  // namespace aerolith
