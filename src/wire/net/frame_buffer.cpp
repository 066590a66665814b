#include "wire/net/frame_buffer.h"

#include <algorithm>
#include <utility>

#include "common/memory_charge.h"
#include "common/share_budget.h"
#include "common/tenant.h"

namespace aerolith {

void FrameBuffer::append(std::vector<char>& incoming, FrameStage stage, StatementUse* use) {
    const std::size_t skipped = std::min(bytes_to_skip_, incoming.size());
    bytes_to_skip_ -= skipped;
    incoming.erase(incoming.begin(), incoming.begin() + static_cast<std::ptrdiff_t>(skipped));
    if (taken_ == bytes_.size()) {
        bytes_.swap(incoming);
    } else {
        const ChargedTo charged(use);
        bytes_.erase(bytes_.begin(), bytes_.begin() + static_cast<std::ptrdiff_t>(taken_));
        bytes_.insert(bytes_.end(), incoming.begin(), incoming.end());
    }
    incoming.clear();
    taken_ = 0;
    if (use && !refused_type_) reserve_or_skip(stage, *use);
}

void FrameBuffer::reserve_or_skip(FrameStage stage, StatementUse& use) {
    const auto size = frame_size(rest(), stage);
    if (!size.ok() || !*size || **size <= bytes_.capacity() ||
        **size <= share_budget::kSessionAllowance)
        return;
    const ChargedTo charged(&use);
    const Tenant* tenant = use.tenant.load();
    const auto wanted = static_cast<std::int64_t>(**size);
    refusal_ = tenant ? share_budget::check_retained(tenant->share,
                                                     tenant->share.memory_bytes.load() + wanted)
                      : Status();
    if (refusal_.ok()) {
        // The read that completes the message can bring further ones, which must not double the buffer.
        constexpr std::size_t kSpareBytes = 512 * 1024;
        bytes_.reserve(**size + kSpareBytes);
        return;
    }
    refused_type_ = bytes_.front();
    bytes_to_skip_ = **size - bytes_.size();
    bytes_.clear();
}

Result<std::optional<Frame>> FrameBuffer::take(FrameStage stage) {
    if (refused_type_)
        return std::optional(Frame{std::exchange(refused_type_, 0), {}, &refusal_.error()});
    const auto size = TRY(frame_size(rest(), stage));
    if (!size || *size > rest().size()) return std::optional<Frame>();
    const Frame frame = frame_at(rest(), stage);
    taken_ += *size;
    return std::optional(frame);
}

bool FrameBuffer::is_ready(FrameStage stage) const {
    const auto size = frame_size(rest(), stage);
    return refused_type_ || !size.ok() || (*size && **size <= rest().size());
}

void FrameBuffer::keep(bool keeps) {
    if (!keeps) {
        if (!kept_.empty()) std::vector<char>().swap(kept_);
    } else if (kept_.empty()) {
        std::vector<char> after(bytes_.begin() + static_cast<std::ptrdiff_t>(taken_), bytes_.end());
        kept_ = std::exchange(bytes_, std::move(after));
        taken_ = 0;
    }
}

void FrameBuffer::shrink(std::size_t bytes) {
    if (taken_ < bytes_.size()) return;
    bytes_.clear();
    taken_ = 0;
    if (bytes_.capacity() > bytes) std::vector<char>().swap(bytes_);
}

}  // namespace aerolith
