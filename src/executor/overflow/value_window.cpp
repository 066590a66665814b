#include "executor/overflow/value_window.h"

#include "types/array/array.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Covers the header of any array, and the count of a tsvector.
constexpr std::uint64_t kOutlineBytes = 64;

std::int64_t number_or(const Value& operand, std::int64_t otherwise) {
    return operand.is_null() || physical_of_type(operand.type().oid) != Physical::kInt32
               ? otherwise
               : operand.as<std::int32_t>();
}

std::uint64_t size_or_zero(const Value& operand) {
    return operand.is_null() || physical_of_type(operand.type().oid) != Physical::kBytes
               ? 0
               : operand.as<std::string_view>().size();
}

std::uint64_t continuation_bytes(Type type, const ValueReference& reference) {
    return base_type(type).oid == type_oid::kBytea ? 0 : reference.size - reference.characters();
}

}  // namespace

void ValueWindow::add(const DocumentPath& path, std::span<const Value> operands) {
    using Kind = DocumentStep::Kind;
    const Kind kind = path.empty() ? Kind::kMember : path[0].kind;
    Need need = Need::kWhole;
    if (kind == Kind::kPresence || kind == Kind::kOutline) {
        need = Need::kNothing;
        if (kind == Kind::kOutline)
            outline_bytes_ =
                std::max({outline_bytes_, kOutlineBytes, size_or_zero(operands[0]) + 1});
    } else if (kind == Kind::kReference) {
        need = Need::kReference;
    } else if (kind == Kind::kElements) {
        need = Need::kElements;
        first_ = std::min(first_, number_or(operands.front(), INT32_MIN));
        last_ = std::max(last_, number_or(operands.back(), INT32_MAX));
    } else if (kind == Kind::kSubstring) {
        need = Need::kSubstring;
        first_ = number_or(operands.front(), 0);
        last_ = first_ + number_or(operands.back(), 0) - 1;
    }
    need_ = std::max(need_, need);
}

ValueWindow::Range ValueWindow::first_range(Type type, const ValueReference& reference) const {
    constexpr std::uint64_t kMaxCharacterBytes = 4;
    const auto within = [&](std::uint64_t begin, std::uint64_t end) {
        return Range{begin, std::min(end, reference.size)};
    };
    switch (need_) {
        case Need::kNothing:
            return within(0, outline_bytes_ > 0 && base_type(type).oid == type_oid::kJsonb
                                 ? reference.size
                                 : outline_bytes_);
        case Need::kElements:
            return within(0, kValueChunkBytes);
        case Need::kWhole:
            return {0, reference.size};
        case Need::kReference:
            return {};
        case Need::kSubstring:
            break;
    }
    const std::int64_t first = std::max<std::int64_t>(first_, 1);
    if (last_ < first) return {};
    const auto end = static_cast<std::uint64_t>(last_);
    const std::uint64_t extra = continuation_bytes(type, reference);
    // The offset of a character is known only if all characters have one byte.
    return extra == 0 ? within(static_cast<std::uint64_t>(first - 1), end)
                      : within(0, std::min(end * kMaxCharacterBytes, end + extra));
}

Status ValueWindow::read(Type type, const ValueReference& reference, StoredPieces& chunks,
                         std::string& out) const {
    out = need_ == Need::kReference ? reference.encode() : "";
    const auto [begin, end] = first_range(type, reference);
    TRY(chunks.append_range(reference.size, begin, end, out));
    if (need_ == Need::kElements && type_info(base_type(type).oid).is_array())
        return read_elements(reference.size, chunks, out);
    if (need_ == Need::kSubstring && continuation_bytes(type, reference) > 0)
        out = std::string(characters_between(out, first_, last_ + 1));
    return {};
}

/// Returns an array of the needed elements if their offsets are known, and otherwise the leading bytes that contain them.
Status ValueWindow::read_elements(std::uint64_t size, StoredPieces& chunks,
                                  std::string& out) const {
    const ArrayView head(out);
    if (head.dimension_count() != 1 || out.size() == size)
        return chunks.append_range(size, out.size(), size, out);
    const ArrayDimension all = head.dimension(0);
    const std::int64_t begin = std::clamp<std::int64_t>(first_ - all.lower, 0, all.size),
                       end = std::clamp<std::int64_t>(last_ - all.lower + 1, begin, all.size);
    if (const std::size_t stride = head.stride(size); stride > 0 && outline_bytes_ == 0) {
        const auto offset = [&, first = head.header_size()](std::int64_t place) {
            return first + static_cast<std::size_t>(place) * stride;
        };
        std::vector<ArrayDimension> kept;
        if (begin < end)
            kept.push_back({static_cast<std::int32_t>(end - begin),
                            static_cast<std::int32_t>(all.lower + begin)});
        std::string window;
        append_array_header(head.element_type(), false, kept, window);
        if (offset(end) <= out.size())
            window.append(out, offset(begin), offset(end) - offset(begin));
        else
            TRY(chunks.append_range(size, offset(begin), offset(end), window));
        out = std::move(window);
        return {};
    }
    while (out.size() < size && !ArrayView(out).offset_after(static_cast<std::size_t>(end)))
        TRY(chunks.append_range(size, out.size(), 2 * out.size(), out));
    return {};
}

}  // namespace aerolith
