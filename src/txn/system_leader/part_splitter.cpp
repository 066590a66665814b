#include "txn/system_leader/part_splitter.h"

#include <map>

#include "cluster/commands/write_transaction.h"

namespace aerolith {

Result<std::vector<std::string>> PartSplitter::cut(std::string_view writes, const OnKey& on_key) {
    std::vector<std::string> parts;
    std::string joined = std::exchange(begun_, {});
    if (!joined.empty()) writes = joined.append(writes);
    while (!writes.empty()) {
        if (left_ == 0) {
            const std::optional<FirstWrite> first = TRY(first_write(writes));
            if (!first) {
                begun_ = writes;
                break;
            }
            on_key(first->key);
            left_ = first->bytes;
        }
        const std::string_view here = writes.substr(0, std::min(left_, max_bytes_));
        if (parts.empty() || parts.back().size() + here.size() > max_bytes_) parts.emplace_back();
        parts.back().append(here);
        left_ -= here.size();
        writes.remove_prefix(here.size());
    }
    return parts;
}

}  // namespace aerolith
