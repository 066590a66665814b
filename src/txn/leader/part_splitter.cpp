#include "txn/leader/part_splitter.h"

#include <map>

#include "cluster/commands/write_transaction.h"

namespace aerolith {

namespace {

/// Collects writes into parts, with one open part per group.
class Filling {
  public:
    explicit Filling(std::size_t max_bytes) : max_bytes_(max_bytes) {}

    void add(std::uint64_t group, std::string_view write) {
        std::string& part = growing_[group];
        if (!part.empty() && part.size() + write.size() > max_bytes_)
            full_.push_back({group, std::exchange(part, {})});
        for (; write.size() > max_bytes_; write.remove_prefix(max_bytes_))
            full_.push_back({group, std::string(write.substr(0, max_bytes_))});
        part.append(write);
    }
    void close_all() {
        for (auto& [group, part] : std::exchange(growing_, {})) {
            if (!part.empty()) full_.push_back({group, std::move(part)});
        }
    }
    std::vector<PartSplitter::Part> take() {
        close_all();
        return std::move(full_);
    }

  private:
    const std::size_t max_bytes_;
    std::map<std::uint64_t, std::string> growing_;
    std::vector<PartSplitter::Part> full_;
};

}  // namespace

Result<std::vector<PartSplitter::Part>> PartSplitter::cut(std::string_view writes,
                                                          const std::vector<Shard>& shards,
                                                          const OnKey& on_key, bool keeps_order) {
    Filling parts(max_bytes_);
    std::string joined = std::exchange(begun_, {});
    if (!joined.empty()) writes = joined.append(writes);
    while (!writes.empty()) {
        if (left_ == 0) {
            const std::optional<FirstWrite> first = TRY(first_write(writes));
            if (!first) {
                begun_ = writes;
                break;
            }
            const Shard& shard = shards[shard_at(shards, first->key)];
            on_key(first->key, shard);
            if (keeps_order && shard.group != group_) parts.close_all();
            group_ = shard.group;
            left_ = first->bytes;
        }
        const std::string_view here = writes.substr(0, left_);
        parts.add(group_, here);
        left_ -= here.size();
        writes.remove_prefix(here.size());
    }
    return parts.take();
}

}  // namespace aerolith
