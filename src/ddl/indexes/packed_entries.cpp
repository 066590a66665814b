#include "ddl/indexes/packed_entries.h"

#include <algorithm>
#include <boost/sort/pdqsort/pdqsort.hpp>
#include <span>

#include "common/bytes.h"
#include "common/huge_pages.h"
#include "common/stop_point.h"
#include "executor/rows/row_packing.h"

namespace aerolith {
namespace {

/// The overhead of one entry in a commit, in addition to its key and value.
constexpr std::size_t kBytesOfWrite = 9;

}  // namespace

/// Partitions the packed integers into buckets by their highest bits, then sorts each bucket within the CPU cache.
template <class Number>
class PackedEntries::Run final : public SortedRun {
  public:
    explicit Run(RowPacking packing) : packing_(std::move(packing)) {}

    Status sort(std::deque<PackedEntries>& parts, const WorkerGroup& worker_group) {
        std::vector<Counts> places(parts.size(), Counts(kBuckets));
        TRY(worker_group.run(parts.size(), [&](std::size_t part) {
            for_each_number(parts[part],
                            [&](Number, std::size_t bucket) { ++places[part][bucket]; });
            return Status();
        }));
        Counts starts;
        for (std::size_t bucket = 0; bucket < kBuckets; ++bucket) {
            starts.push_back(count_);
            for (Counts& part : places) count_ += std::exchange(part[bucket], count_);
        }
        starts.push_back(count_);
        numbers_ = std::make_unique_for_overwrite<Number[]>(count_);
        prefer_huge_pages(numbers_.get(), count_ * sizeof(Number));
        TRY(worker_group.run(parts.size(), [&](std::size_t part) {
            for_each_number(parts[part], [&](Number number, std::size_t bucket) {
                numbers_[places[part][bucket]++] = number;
            });
            parts[part] = {};
            return Status();
        }));
        return worker_group.run(kBuckets, [&](std::size_t bucket) {
            sort_bucket({numbers_.get() + starts[bucket], numbers_.get() + starts[bucket + 1]});
            return Status();
        });
    }

    Status read(const Reader& visit) const override {
        Status status;
        packing_.read(number_bytes(), [&](std::string_view key, std::string_view value) {
            return (status = visit(key, value)).ok();
        });
        return status;
    }
    std::size_t count() const override { return count_; }
    std::size_t bytes() const override { return count_ * (kBytesOfWrite + packing_.entry_bytes()); }

  private:
    using Counts = std::vector<std::size_t>;
    static constexpr unsigned kBucketBits = 10;
    static constexpr std::size_t kBuckets = 1 << kBucketBits;

    void pack(const Block& block, Number* __restrict out) const {
        const std::vector<RowPacking::Field>& fields = packing_.fields();
        Number shared = 0;
        for (std::size_t at = 0; at < fields.size(); ++at)
            if (fields[at].mask && !block.differing[at])
                shared |= fields[at].of<Number>(block.first[at]);
        std::fill_n(out, block.count, shared);
        const char* plane = block.planes.data();
        for (std::size_t at = 0; at < fields.size(); ++at) {
            if (!block.differing[at]) continue;
            const RowPacking::Field field = fields[at];
            for (std::size_t i = 0, count = block.count; i < count; ++i)
                out[i] |= field.of<Number>(plane[i]);
            plane += block.count;
        }
    }

    void for_each_number(const PackedEntries& part, const auto& visit) const {
        const unsigned shift = std::max(packing_.bits(), kBucketBits) - kBucketBits;
        std::vector<Number> numbers;
        for (const Block& block : part.blocks_) {
            stop_point();
            numbers.resize(block.count);
            pack(block, numbers.data());
            for (const Number number : numbers)
                visit(number, static_cast<std::size_t>(number >> shift));
        }
    }

    /// Splits a large bucket first, so that cancellation is noticed promptly.
    static void sort_bucket(std::span<Number> numbers) {
        constexpr std::size_t kMaxAtOnce = 1 << 20;
        stop_point();
        if (numbers.size() <= kMaxAtOnce)
            return boost::sort::pdqsort_branchless(numbers.begin(), numbers.end());
        const std::size_t half = numbers.size() / 2;
        std::nth_element(numbers.begin(), numbers.begin() + std::ptrdiff_t(half), numbers.end());
        sort_bucket(numbers.first(half));
        sort_bucket(numbers.subspan(half));
    }

    std::string_view number_bytes() const {
        return {reinterpret_cast<const char*>(numbers_.get()), count_ * sizeof(Number)};
    }

    const RowPacking packing_;
    std::unique_ptr<Number[]> numbers_;
    std::size_t count_ = 0;
};

void PackedEntries::add(std::string_view entries, Shape shape) {
    const std::size_t stride = shape.entry_bytes, count = entries.size() / stride;
    Block block{
        shape, count, std::string(entries.substr(0, stride)), std::string(stride, '\0'), {}};
    for (std::size_t at = 0; at < stride;) {
        const auto note = [&]<class Word>(Word differing) {
            const auto first = load_little<Word>(entries.data() + at);
            for (std::size_t i = 1; i < count; ++i)
                differing |= first ^ load_little<Word>(entries.data() + i * stride + at);
            store_little(block.differing.data() + at, differing);
            at += sizeof differing;
        };
        stride - at >= 8 ? note(std::uint64_t()) : note(std::uint8_t());
    }
    block.planes.resize(count * (stride - std::size_t(std::ranges::count(block.differing, '\0'))));
    char* to = block.planes.data();
    for (std::size_t at = 0; at < stride; ++at)
        if (block.differing[at])
            for (std::size_t i = 0; i < count; ++i) *to++ = entries[i * stride + at];
    blocks_.push_back(std::move(block));
    bytes_ += count * (kBytesOfWrite + stride);
}

void PackedEntries::drain(
    const std::function<void(std::string_view key, std::string_view value)>& visit) {
    std::string entries;
    for (Block& kept : blocks_) {
        stop_point();
        const Block block = std::move(kept);
        const auto [key_bytes, stride] = block.shape;
        repeat_entry(block.first, block.count, entries);
        const char* from = block.planes.data();
        for (std::size_t at = 0; at < stride; ++at)
            if (block.differing[at])
                for (std::size_t i = 0; i < block.count; ++i) entries[i * stride + at] = *from++;
        for (std::string_view rest = entries; !rest.empty(); rest.remove_prefix(stride))
            visit(rest.substr(0, key_bytes), rest.substr(key_bytes, stride - key_bytes));
    }
    *this = {};
}

Result<std::unique_ptr<SortedRun>> PackedEntries::sort(std::deque<PackedEntries>& parts,
                                                       const WorkerGroup& worker_group) {
    using Sorted = std::unique_ptr<SortedRun>;
    const Block* any = nullptr;
    std::string differing;
    for (const PackedEntries& part : parts)
        for (const Block& block : part.blocks_) {
            if (!any) any = &block, differing = block.differing;
            if (block.shape != any->shape) return Sorted();
            for (std::size_t at = 0; at < differing.size(); ++at)
                differing[at] |= block.differing[at] | (block.first[at] ^ any->first[at]);
        }
    if (!any) return Sorted();
    const RowPacking packing(any->first, differing, any->shape.key_bytes);
    const auto sort_as = [&]<class Number>(Number) -> Result<Sorted> {
        auto run = std::make_unique<Run<Number>>(packing);
        TRY(run->sort(parts, worker_group));
        return Sorted(std::move(run));
    };
    if (packing.bits() <= 64) return sort_as(std::uint64_t());
    if (packing.bits() <= 128) return sort_as(static_cast<unsigned __int128>(0));
    return Sorted();
}

}  // namespace aerolith
