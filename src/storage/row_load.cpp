#include "storage/row_load.h"

#include "common/short_bytes.h"
#include "common/varint.h"
#include "storage/mvcc_format.h"

namespace aerolith {

bool RowLoad::add(std::string_view key, std::string_view row, Timestamp commit) {
    if (compare_short(key, last_key_) <= 0) return false;
    last_key_ = key;
    commit_ = commit;
    ++count_;
    for (const std::string_view bytes : {key, row}) {
        const auto place = reinterpret_cast<std::uintptr_t>(bytes.data());
        append_varint(places_, place - std::exchange(last_place_, place));
        append_varint(places_, bytes.size());
    }
    if (std::exchange(bytes_, bytes_ + key.size() + row.size()) >= least_bytes_) {
        write(key, row);
    } else if (bytes_ >= least_bytes_) {
        files_ = engine_.new_load();
        for_each([&](std::span<const RowChange> rows) {
            for (const RowChange& each : rows) write(each.key, each.row);
        });
    }
    return true;
}

void RowLoad::write(std::string_view key, std::string_view row) {
    const std::size_t size = VersionHead::kBytes + row.size();
    if (version_.size() < size) version_.resize(size);
    VersionHead{commit_, false, false}.store(version_.data());
    copy_short(version_.data() + VersionHead::kBytes, row);
    if (files_ && !files_->put(Family::kRows, key, {version_.data(), size}).ok()) files_.reset();
}

void RowLoad::for_each(const std::function<void(std::span<const RowChange>)>& visit) const {
    constexpr std::size_t kAtOnce = 512;
    std::string_view rest = places_;
    std::uintptr_t place = 0;
    const auto next = [&] {
        std::uint64_t step = 0, size = 0;
        take_varint(rest, step);
        take_varint(rest, size);
        return std::string_view(reinterpret_cast<const char*>(place += step), size);
    };
    for (std::vector<RowChange> rows; !rest.empty(); rows.clear()) {
        while (!rest.empty() && rows.size() < kAtOnce) rows.push_back({next(), next(), commit_});
        visit(rows);
    }
}

}  // namespace aerolith
