#include "catalog/operator_classes/term_hash.h"
#include "common/stop_point.h"
#include "common/varint.h"
#include "executor/overflow/piece_entry.h"
#include "security/digest.h"

namespace aerolith {
namespace {

constexpr std::size_t kMinPiece = 1024, kUsualPiece = 2048, kMaxPiece = 8192;

/// A list of encoded entries that has yet to be cut into pieces.
struct EntryList {
    struct Mark {
        std::size_t end;
        std::uint64_t members;
        std::string_view last_key;
        std::uint64_t hash;  // decides whether to cut after the entry
    };
    std::string bytes;
    std::vector<Mark> marks;

    void add_member(std::string_view key, std::string_view value, bool is_object) {
        const std::size_t begin = bytes.size();
        append_sized(bytes += PieceEntry::kMember, key);
        append_sized(bytes, value);
        // Small elements often repeat, so a rolling hash includes the preceding ones.
        const std::size_t fading = (bytes.size() - begin) / 2;
        const std::uint64_t before =
            marks.empty() || fading >= 64 ? 0 : marks.back().hash << fading;
        marks.push_back(
            {bytes.size(), 1, key, is_object ? term_hash(key, 0) : before + term_hash(value, 0)});
    }
    void add_piece(std::string_view name, std::uint64_t members, const Mark& last) {
        append_varint((bytes += PieceEntry::kPiece) += name, members);
        append_sized(bytes, last.last_key);
        marks.push_back({bytes.size(), members, last.last_key,
                         term_hash(last.last_key.empty() ? name : last.last_key, 1)});
    }
};

class DocumentSplitter {
  public:
    DocumentPieces split(JsonbView document) && {
        EntryList top;
        add({}, document, false, top, 0);
        pieces_.top = keep(top.bytes);
        return std::move(pieces_);
    }

  private:
    void add(std::string_view key, JsonbView value, bool in_object, EntryList& to, int depth) {
        if (value.is_scalar() || value.bytes().size() <= kUsualPiece || depth == kMaxPieceLevels)
            return to.add_member(key, value.bytes(), in_object);
        EntryList list;
        const bool is_object = value.is_object();
        for (std::size_t at = 0; at < value.size(); ++at)
            add(is_object ? value.key(at) : "", is_object ? value.member(at) : value.item(at),
                is_object, list, depth + 1);
        // Long keys may keep a list from getting shorter.
        for (std::size_t entries = SIZE_MAX; list.bytes.size() > kMinPiece;) {
            list = cut(list);
            if (std::exchange(entries, list.marks.size()) <= list.marks.size()) break;
        }
        std::string stored(1, static_cast<char>(kSplitValue | static_cast<int>(value.kind())));
        append_varint(stored, value.size());
        to.add_member(key, stored += list.bytes, in_object);
    }

    /// Cuts the list into pieces and returns the entries that refer to them. A long entry gets its own piece.
    EntryList cut(const EntryList& list) {
        EntryList above;
        std::size_t begin = 0, before = 0;
        std::uint64_t members = 0;
        for (auto mark = list.marks.begin(); mark != list.marks.end(); ++mark) {
            members += mark->members;
            const std::size_t own = mark->end - std::exchange(before, mark->end),
                              all = mark->end - begin;
            if (mark + 1 != list.marks.end() && mark[1].end - mark->end < kUsualPiece &&
                all < kMaxPiece && (all < kMinPiece || (mark->hash >> 32) % kUsualPiece >= own))
                continue;
            above.add_piece(keep(std::string_view(list.bytes).substr(begin, all)),
                            std::exchange(members, 0), *mark);
            begin = mark->end;
        }
        return above;
    }

    std::string keep(std::string_view piece) {
        stop_point();
        std::string name(bytes_of(digest_of(piece)).substr(0, kPieceNameBytes));
        std::vector<std::string_view> children;
        const Status parsed = append_piece_names(piece, children);
        ASSERT(parsed.ok());
        name.back() = static_cast<char>((name.back() & ~1) | (children.empty() ? 0 : 1));
        pieces_.by_name.try_emplace(name, piece);
        return name;
    }

    DocumentPieces pieces_;
};

}  // namespace

DocumentPieces split_document(JsonbView document) {
    return DocumentSplitter().split(document);
}

}  // namespace aerolith
