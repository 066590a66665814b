#pragma once

#include <cstdint>
#include <string>

namespace aerolith {

/// The replication origin of a transaction that replays changes from another server.
struct ChangeOrigin {
    std::uint32_t id = 0;  ///< 0 for a local transaction
    std::string name = {};
    std::uint64_t lsn = 0;  ///< the position of the commit at the origin
    std::int64_t commit_micros =
        0;  ///< the commit time at the origin, since the Unix epoch; 0 if unknown

    void fields(auto& archive) { archive(id, name, lsn, commit_micros); }
};

}  // namespace aerolith
