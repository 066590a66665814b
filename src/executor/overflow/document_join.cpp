#include "executor/overflow/piece_entry.h"

namespace aerolith {
namespace {

/// Maximum nesting of pieces. Each level of a document may need several.
constexpr int kMaxPieceNesting = 16 * kMaxPieceLevels;

struct FoundMember {
    std::string_view key, value;
    const DocumentParts* parts;
    std::uint64_t index;
};

/// Finds the wanted members of one array or object, and reads only the pieces that have some.
class MemberSearch {
  public:
    MemberSearch(const DocumentParts& parts, bool is_object, std::uint64_t size,
                 PieceSource& source)
        : source_(source), is_object_(is_object) {
        wants_all_ = parts.is_whole() || (!is_object && !parts.elements(size, wanted_));
        if (wants_all_) found.reserve(size);
        if (!wants_all_ && is_object) parts.members(wanted_);
    }

    Status search(std::string_view list, int depth) {
        if (depth > kMaxPieceNesting) return corrupt_piece();
        if (wants_all_ && list.starts_with(PieceEntry::kPiece)) TRY(announce(list));
        for (PieceEntry entry; !list.empty() && (wants_all_ || next_ < wanted_.size());) {
            if (!entry.take(list)) return corrupt_piece();
            const std::uint64_t end = passed_ + entry.members;
            if (!entry.is_member && (wants_all_ || order_of_next(entry, end - 1) <= 0))
                TRY(search(TRY(source_.piece(entry.value)), depth + 1));
            else if (wants_all_)
                found.push_back({entry.key, entry.value, &DocumentParts::whole(), passed_});
            else if (entry.is_member)
                take_if_wanted(entry);
            passed_ = end;
        }
        return {};
    }

    std::vector<FoundMember> found;

  private:
    int order_of_next(const PieceEntry& entry, std::uint64_t index) const {
        const DocumentParts::Wanted& next = wanted_[next_];
        if (is_object_) return compare_jsonb_keys(next.key, entry.key);
        return next.index < index ? -1 : next.index > index;
    }

    void take_if_wanted(const PieceEntry& member) {
        for (; next_ < wanted_.size(); ++next_) {
            const int order = order_of_next(member, passed_);
            if (order > 0) return;
            if (order == 0)
                found.push_back({member.key, member.value, wanted_[next_].parts, passed_});
        }
    }

    Status announce(std::string_view list) {
        std::vector<std::string_view> names;
        TRY(append_piece_names(list, names));
        return source_.expect(names);
    }

    PieceSource& source_;
    const bool is_object_;
    bool wants_all_;
    std::vector<DocumentParts::Wanted> wanted_;
    std::size_t next_ = 0;
    std::uint64_t passed_ = 0;
};

Status join_value(std::string_view value, const DocumentParts& parts, PieceSource& source,
                  int depth, std::string& out) {
    if (!is_split_value(value)) {
        out += value;
        return {};
    }
    const auto kind = static_cast<JsonKind>(value.front() & (kSplitValue - 1));
    const bool is_object = kind == JsonKind::kObject;
    std::uint64_t size = 0;
    value.remove_prefix(1);
    if (depth > kMaxPieceLevels || (!is_object && kind != JsonKind::kArray) ||
        !take_varint(value, size) || size > UINT32_MAX / 4)
        return corrupt_piece();
    MemberSearch search(parts, is_object, size, source);
    TRY(search.search(value, 0));
    const std::span<const FoundMember> found = search.found;
    if (parts.is_whole() && found.size() != size) return corrupt_piece();
    if (is_object) size = found.size();

    append_little(out += static_cast<char>(kind), static_cast<std::uint32_t>(size));
    std::size_t end_at = out.size();
    const std::size_t start = end_at + size * (is_object ? 8 : 4);
    out.resize(start);
    const auto note_end = [&] {
        store_little(out.data() + end_at, static_cast<std::uint32_t>(out.size() - start));
        end_at += 4;
    };
    for (std::size_t at = 0; is_object && at < size; ++at) {
        out += found[at].key;
        note_end();
    }
    auto next = found.begin();
    for (std::size_t at = 0; at < size; ++at) {
        if (next != found.end() && (is_object || next->index == at)) {
            TRY(join_value(next->value, *next->parts, source, depth + 1, out));
            ++next;
        } else {
            out += static_cast<char>(JsonKind::kNull);
        }
        note_end();
    }
    return {};
}

Status append_names(std::string_view list, int depth, std::vector<std::string_view>& names) {
    for (PieceEntry entry; !list.empty();) {
        if (depth > kMaxPieceLevels || !entry.take(list)) return corrupt_piece();
        if (!entry.is_member) {
            names.push_back(entry.value);
        } else if (is_split_value(entry.value)) {
            entry.value.remove_prefix(1);
            if (!take_varint(entry.value, entry.members)) return corrupt_piece();
            TRY(append_names(entry.value, depth + 1, names));
        }
    }
    return {};
}

}  // namespace

Status join_document(std::string_view top, const DocumentParts& parts, PieceSource& source,
                     std::string& out) {
    std::string_view list = TRY(source.piece(top));
    PieceEntry document;
    if (list.empty() || !document.take(list) || !document.is_member) return corrupt_piece();
    return join_value(document.value, parts, source, 0, out);
}

Status append_piece_names(std::string_view piece, std::vector<std::string_view>& names) {
    return append_names(piece, 0, names);
}

}  // namespace aerolith
