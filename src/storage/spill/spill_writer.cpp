#include "storage/spill/spill_writer.h"

#include <lz4.h>

#include "common/assert.h"
#include "common/varint.h"
#include "storage/encoding/crc32c.h"

namespace aerolith {
namespace {

/// A file is removed only when all of its sections are dead, so it should not be too large.
constexpr std::uint64_t kMaxSpillFileBytes = 256u << 20;
/// Bounds the time to build one Bloom filter.
constexpr std::size_t kBlocksPerSection = 1024;

}  // namespace

void SpillWriter::begin(const Pause& pause) {
    pause_ = &pause;
    finished_.clear();
    section_.reset();
    block_.clear();
}

Status SpillWriter::begin_section(std::string_view key) {
    TRY(space_.check_room(kBlocksPerSection * space_.block_bytes()));
    if (!file_ || file_->bytes() >= kMaxSpillFileBytes) file_ = TRY(space_.create_file());
    section_ = std::make_shared<SpillSection>(space_, file_, ++next_id_);
    section_->first_key = key;
    section_bytes_ = 0;
    plain_blocks_left_ = 0;
    return {};
}

Status SpillWriter::add(const SpillEntry& entry) {
    if (section_) {
        const bool is_new_partition =
            spill_partition(entry.key) != spill_partition(section_->first_key);
        if (is_new_partition || block_.size() >= space_.block_bytes()) {
            TRY(end_block());
            const bool is_full = section_bytes_ >= kBlocksPerSection * space_.block_bytes();
            if (is_new_partition || (is_full && entry.key != section_->last_key))
                TRY(end_section());
        }
    }
    if (!section_) TRY(begin_section(entry.key));
    if (block_.empty()) {
        DEBUG_ASSERT(section_->last_key <= entry.key);
        const auto shared = std::ranges::mismatch(entry.key, section_->last_key).in1;
        section_->separators_ += entry.key.substr(0, shared - entry.key.begin() + 1);
    }
    append_sized(block_, entry.key);
    last_key_size_ = entry.key.size();
    last_key_at_ = block_.size() - last_key_size_;
    append_varint(block_, entry.sequence);
    append_sized(block_, entry.value);
    ++section_->entries;
    section_->min_sequence = std::min(section_->min_sequence, entry.sequence);
    section_->max_sequence = std::max(section_->max_sequence, entry.sequence);
    return {};
}

std::string_view SpillWriter::stored_block() {
    // Data that compresses poorly costs more time to compress than to write, so it is only sampled.
    constexpr int kBlocksPerSample = 16;
    if (plain_blocks_left_-- > 0 || block_.size() > LZ4_MAX_INPUT_SIZE) return block_;
    const int capacity = static_cast<int>(block_.size() / 3 * 2);
    if (std::ssize(compressed_) < capacity) compressed_.resize(capacity);
    const int size = LZ4_compress_default(block_.data(), compressed_.data(), static_cast<int>(block_.size()), capacity);
    plain_blocks_left_ = size > 0 ? 0 : kBlocksPerSample - 1;
    return size > 0 ? std::string_view(compressed_.data(), size) : block_;
}

Status SpillWriter::end_block() {
    if (block_.size() > UINT32_MAX) return Error(SqlState::kProgramLimitExceeded, "row is too big to spill to disk");
    const std::string_view stored = stored_block();
    section_->blocks_.push_back({TRY(file_->append(stored)), static_cast<std::uint32_t>(stored.size()),
                                 static_cast<std::uint32_t>(block_.size()), crc32c(0, stored),
                                 static_cast<std::uint32_t>(section_->separators_.size())});
    section_->last_key.assign(block_, last_key_at_, last_key_size_);
    section_->max_block_bytes = std::max(section_->max_block_bytes, block_.size());
    section_bytes_ += block_.size();
    block_.clear();
    return (*pause_)();
}

Status SpillWriter::end_section() {
    if (!block_.empty()) TRY(end_block());
    section_->blocks_.shrink_to_fit();
    section_->separators_.shrink_to_fit();
    finished_.push_back(std::move(section_));
    return {};
}

Result<std::vector<SpillSectionPtr>> SpillWriter::finish() {
    if (section_) TRY(end_section());
    // A large row may have left these large.
    std::exchange(block_, {});
    std::exchange(compressed_, {});
    return std::exchange(finished_, {});
}

}  // namespace aerolith
