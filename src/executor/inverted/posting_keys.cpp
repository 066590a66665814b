#include "executor/inverted/posting_keys.h"

#include "executor/inverted/posting_block.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

constexpr char kRunEntryKind = 0, kTailKind = 1, kRunBlockKind = 2;

}  // namespace

PostingPart PostingPart::tail(IndexId storage) {
    return {index_prefix(storage) + kTailKind, true};
}

PostingPart PostingPart::run(IndexId storage, std::uint64_t number) {
    PostingPart part{index_prefix(storage) + kRunBlockKind};
    append_big(part.prefix, number);
    return part;
}

Result<PostingParts> PostingParts::read(IndexId storage, Transaction& transaction,
                                        const Snapshot& snapshot) {
    PostingParts all{{PostingPart::tail(storage)}};
    const std::string prefix = index_prefix(storage) + kRunEntryKind;
    auto entries = TRY(transaction.scan(snapshot, KeySpan::of_prefix(prefix)));
    for (KeyValueBatch batch;;) {
        TRY(entries->next(batch, kVectorSize));
        if (batch.empty()) return all;
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const std::string_view number = batch.key(i).substr(prefix.size());
            if (number.size() != 8 || batch.value(i).size() != 8) return damaged_postings();
            all.parts.push_back(PostingPart::run(storage, load_big<std::uint64_t>(number.data())));
            const Timestamp through{load_little<std::uint64_t>(batch.value(i).data())};
            all.exact_through = std::min(through, all.exact_through.value_or(through));
        }
    }
}

Status put_run_entry(IndexId storage, std::uint64_t number, Timestamp exact_through,
                     Transaction& transaction) {
    std::string key = index_prefix(storage) + kRunEntryKind, value;
    append_big(key, number);
    append_little(value, exact_through.value);
    return transaction.put(key, value, PutKind::kInsertNew);
}

TailWriter::TailWriter(IndexId storage, Transaction& transaction)
    : transaction_(transaction),
      key_(PostingPart::tail(storage).prefix),
      prefix_size_(key_.size()) {}

std::string_view TailWriter::key_of(std::string_view term, std::string_view row) {
    key_.resize(prefix_size_);
    return (key_ += term) += row;
}

Status TailWriter::add(std::string_view term, std::string_view row) {
    std::string size;
    append_varint(size, row.size());
    return transaction_.put(key_of(term, row), size, PutKind::kInsertNew);
}

Status TailWriter::erase(std::string_view term, std::string_view row) {
    return transaction_.erase(key_of(term, row));
}

Result<bool> TailWriter::has(std::string_view term, std::string_view row) {
    return TRY(transaction_.latest(key_of(term, row), value_)).exists();
}

}  // namespace aerolith
