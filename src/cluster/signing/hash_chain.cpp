#include "cluster/signing/hash_chain.h"

#include <algorithm>

#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

Digest extend_chain(const Digest& head, RaftIndex index, RaftTerm term, RaftEntryKind kind,
                    const Digest& content) {
    std::string bytes(bytes_of(head));
    append_little(bytes, index);
    append_little(bytes, term);
    append_little(bytes, kind);
    bytes.append(bytes_of(content));
    return digest_of(bytes);
}

Digest HashChain::genesis(const Digest& context, RaftIndex index) {
    std::string bytes("aerolith genesis ");
    bytes.append(bytes_of(context));
    append_little(bytes, index);
    return digest_of(bytes);
}

void HashChain::reset(RaftIndex index, RaftTerm term, const Digest& head) {
    base_index_ = index;
    base_term_ = term;
    base_head_ = head;
    links_.clear();
}

Digest HashChain::content_of(const RaftBytes& data) {
    const auto found =
        std::ranges::find_if(verified_, [&](const Verified& each) { return each.data == data; });
    if (found == verified_.end()) return digest_of(*data);
    const Digest content = found->content;
    verified_.erase(verified_.begin(), found + 1);
    return content;
}

std::vector<ChainLink> HashChain::links(RaftIndex prev, Digest head,
                                        std::span<const RaftEntry> entries) {
    verified_.clear();
    std::vector<ChainLink> links;
    links.reserve(entries.size());
    for (const RaftEntry& entry : entries) {
        const Digest content = digest_of(*entry.data);
        head = extend_chain(head, ++prev, entry.term, entry.kind, content);
        links.push_back({entry.term, entry.kind, content, head});
        verified_.push_back({entry.data, content});
    }
    return links;
}

void HashChain::append(RaftIndex first, std::span<const RaftEntry> entries) {
    ASSERT(first > base_index_ && first <= last_index() + 1);
    links_.resize(first - base_index_ - 1);
    Digest head = *head_at(first - 1);
    for (const RaftEntry& entry : entries) {
        const Digest content = content_of(entry.data);
        head = extend_chain(head, first++, entry.term, entry.kind, content);
        links_.push_back({entry.term, entry.kind, content, head});
    }
    verified_.clear();
}

void HashChain::discard_below(RaftIndex first) {
    while (!links_.empty() && base_index_ + 1 < first) {
        base_head_ = links_.front().head;
        base_term_ = links_.front().term;
        ++base_index_;
        links_.pop_front();
    }
}

const ChainLink* HashChain::at(RaftIndex index) const {
    if (index <= base_index_ || index > last_index()) return nullptr;
    return &links_[index - base_index_ - 1];
}

const Digest* HashChain::head_at(RaftIndex index) const {
    if (index == base_index_) return &base_head_;
    const ChainLink* link = at(index);
    return link ? &link->head : nullptr;
}

RaftTerm HashChain::term_at(RaftIndex index) const {
    if (index == base_index_) return base_term_;
    const ChainLink* link = at(index);
    return link ? link->term : 0;
}

}  // namespace aerolith
