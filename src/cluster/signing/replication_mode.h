#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// The failure model that replication tolerates.
enum class ReplicationMode : std::uint8_t {
    kUnsigned,   ///< crash faults only; messages are not signed
    kCrash,      ///< crash faults; signatures make equivocation provable
    kByzantine,  ///< arbitrary faults of fewer than a third of the voters
};

/// Returns "unsigned", "crash" or "byzantine".
std::string_view name_of(ReplicationMode mode);
std::optional<ReplicationMode> replication_mode_of(std::string_view name);

/// Returns the number f of Byzantine voters that are tolerated, with voters >= 3f + 1. It is 0 in the other modes.
constexpr std::size_t max_faulty_voters(ReplicationMode mode, std::size_t voters) {
    return mode == ReplicationMode::kByzantine && voters > 0 ? (voters - 1) / 3 : 0;
}

/// Returns the quorum size. Any two quorums intersect; in byzantine mode they share an honest voter (Castro and Liskov,
/// "Practical Byzantine Fault Tolerance", 1999).
constexpr std::size_t quorum_of(ReplicationMode mode, std::size_t voters) {
    return (voters + max_faulty_voters(mode, voters)) / 2 + 1;
}

/// A cluster's replication mode and its history of changes.
struct Replication {
    ReplicationMode mode = ReplicationMode::kCrash;
    /// The number of mode changes. It is part of every signature, so signatures from before a change are invalid.
    std::uint32_t changes = 0;
    /// The mode in which the cluster was created. The hash chains of its logs are seeded with it.
    ReplicationMode first = mode;
    bool operator==(const Replication&) const = default;
};
/// Returns the form used in signatures: "crash", or "byzantine 2" after two changes.
std::string signed_name(const Replication& replication);
/// Parses the output of signed_name(), which does not include `first`. Returns `nullopt` if it is invalid.
std::optional<Replication> replication_of_signed_name(std::string_view name);

}  // namespace aerolith
