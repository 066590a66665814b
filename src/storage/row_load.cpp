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

void RowLoad::Piece::for_each(const std::function<void(std::span<const RowChange>)>& visit) const {
    constexpr std::size_t kAtOnce = 512;
    std::vector<RowChange> rows;
    read([&](std::string_view key, std::string_view row) {
        if (rows.size() == kAtOnce) visit(rows), rows.clear();
        rows.push_back({key, row, commit_});
        return true;
    });
    visit(rows);
}

[[gnu::flatten]] bool RowLoad::add(std::string_view key, std::string_view row, Timestamp commit) {
    // Small at first, so that a small load has work for several threads too.
    const auto most_bytes = std::clamp<std::size_t>(bytes_ / 16, 3u << 20, 16u << 20);
    Piece* last = pieces_.empty() ? nullptr : &pieces_.back();
    if (last && compare_short(key, last->last_key_) <= 0) return false;
    if (!last || last->bytes_ >= most_bytes || index_of_key(key) != index_of_key(last->last_key_)) {
        begin_files();
        last = &pieces_.emplace_back();
        last->commit_ = commit;
        last->first_key_ = key;
    }
    last->add(key, row);
    ++count_;
    bytes_ += key.size() + row.size();
    return true;
}

[[gnu::noinline]] void RowLoad::begin_files() {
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
