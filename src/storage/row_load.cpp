#include "storage/row_load.h"

#include "common/short_bytes.h"
#include "common/varint.h"
#include "storage/index_summary.h"
#include "storage/mvcc_format.h"

namespace aerolith {

void RowLoad::Piece::add(std::string_view key, std::string_view row) {
    const auto note = [this](std::string_view bytes) {
        const auto place = reinterpret_cast<std::uintptr_t>(bytes.data());
        append_varint(places_, place - std::exchange(last_place_, place));
        append_varint(places_, bytes.size());
    };
    note(key);
    note(row);
    last_key_ = key;
    bytes_ += key.size() + row.size();
}

void RowLoad::Piece::read(const auto& visit) const {
    if (packed_) return packed_->packing.read(packed_->numbers, visit);
    std::string_view rest = places_;
    std::uintptr_t place = 0;
    const auto next = [&]() __attribute__((always_inline)) {
        std::uint64_t step = 0, size = 0;
        take_varint(rest, step);
        take_varint(rest, size);
        return std::string_view(reinterpret_cast<const char*>(place += step), size);
    };
    while (!rest.empty())
        if (const std::string_view key = next(); !visit(key, next())) return;
}

void RowLoad::Piece::write(const StoreLoad::Put& put) const {
    std::string version(VersionHead::kBytes, '\0');
    VersionHead{commit_, false, false}.store(version.data());
    read([&](std::string_view key, std::string_view row) {
        const std::size_t size = VersionHead::kBytes + row.size();
        if (version.size() < size) version.resize(size);
        copy_short(version.data() + VersionHead::kBytes, row);
        return put(key, {version.data(), size});
    });
}

void RowLoad::Piece::for_each(Arena& unpacked,
                              const std::function<void(std::span<const RowChange>)>& visit) const {
    constexpr std::size_t kAtOnce = 512;
    std::vector<RowChange> rows;
    read([&](std::string_view key, std::string_view row) {
        if (rows.size() == kAtOnce) visit(rows), rows.clear();
        if (packed_) key = unpacked.copy(key), row = unpacked.copy(row);
        rows.push_back({key, row, commit_});
        return true;
    });
    visit(rows);
}

/// Small at first, so that a small load has work for several threads too.
std::size_t RowLoad::next_piece_bytes() const {
    return std::clamp<std::size_t>(bytes_ / 16, 3u << 20, 16u << 20);
}

[[gnu::noinline]] RowLoad::Piece& RowLoad::begin_piece(std::string_view first_key,
                                                       Timestamp commit) {
    begin_files();
    Piece& piece = pieces_.emplace_back();
    piece.commit_ = commit;
    piece.first_key_ = first_key;
    return piece;
}

bool RowLoad::add(const PackedRows& rows, Timestamp commit) {
    const RowPacking& packing = rows.packing;
    const std::size_t width = packing.number_bytes();
    const auto key_of = [&](std::string_view number) {
        std::string_view kept;
        packing.read(number, [&](std::string_view key, std::string_view) {
            kept = bounds_.copy(key);
            return false;
        });
        return kept;
    };
    if (!pieces_.empty() && key_of(rows.numbers.substr(0, width)) <= pieces_.back().last_key_)
        return false;
    for (std::string_view rest = rows.numbers; rest.size() >= width;) {
        const std::size_t count =
            std::min(rest.size() / width, next_piece_bytes() / packing.entry_bytes() + 1);
        const std::string_view numbers = rest.substr(0, count * width);
        Piece& piece = begin_piece(key_of(numbers.substr(0, width)), commit);
        piece.last_key_ = key_of(numbers.substr(numbers.size() - width));
        piece.packed_ = {packing, numbers};
        piece.bytes_ = count * packing.entry_bytes();
        count_ += count;
        bytes_ += piece.bytes_;
        rest.remove_prefix(numbers.size());
    }
    return true;
}

[[gnu::flatten]] bool RowLoad::add(std::string_view key, std::string_view row, Timestamp commit) {
    Piece* last = pieces_.empty() ? nullptr : &pieces_.back();
    if (last && compare_short(key, last->last_key_) <= 0) return false;
    if (!last || last->packed_ || last->bytes_ >= next_piece_bytes() ||
        index_of_key(key) != index_of_key(last->last_key_))
        last = &begin_piece(key, commit);
    last->add(key, row);
    ++count_;
    bytes_ += key.size() + row.size();
    return true;
}

void RowLoad::begin_files() {
    for (; bytes_ >= least_bytes_ && !has_failed_ && settled_ < pieces_.size(); ++settled_) {
        Piece& piece = pieces_[settled_];
        const bool continues = settled_ > 0 && index_of_key(pieces_[settled_ - 1].last_key_) ==
                                                   index_of_key(piece.first_key_);
        piece.is_in_file_ = continues || piece.bytes_ >= least_bytes_ / 64;
        if (!piece.is_in_file_) continue;
        if (!files_) files_ = engine_.new_load();
        has_failed_ = !files_->put_all(Family::kRows, std::bind_front(&Piece::write, &piece)).ok();
    }
}

bool RowLoad::close() {
    begin_files();
    return files_ && !has_failed_;
}

Result<std::vector<RowLoad::Piece>> RowLoad::load() {
    TRY(files_->finish());
    std::vector<Piece> loaded;
    for (Piece& piece : pieces_)
        if (piece.is_in_file_) loaded.push_back(std::move(piece));
    std::erase_if(pieces_, [](const Piece& piece) { return piece.is_in_file_; });
    return loaded;
}

}  // namespace aerolith
