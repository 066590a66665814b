#include "cluster/membership/cluster_version.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

constexpr std::uint32_t kNewestClusterVersion = 45;
bool simulates_next_release = false;

}  // namespace

std::uint32_t newest_cluster_version() {
    return kNewestClusterVersion + (simulates_next_release ? 1 : 0);
}

void simulate_next_release() {
    simulates_next_release = true;
}

Status check_format_version(std::uint32_t version, std::string_view subject,
                            std::string_view hint) {
    const bool is_older = version < kOldestClusterVersion;
    if (!is_older && version <= newest_cluster_version()) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "{} was written by {} version of AerolithDB", subject,
                 is_older ? "an older" : "a newer")
        .detail(fmt::format("Its format version is {}; the {} that this binary supports is {}.",
                            version, is_older ? "oldest" : "newest",
                            is_older ? kOldestClusterVersion : newest_cluster_version()))
        .hint(std::string(hint));
}

Result<std::uint32_t> read_cluster_version(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kVersion, value))) return kOldestClusterVersion;
    ByteReader reader(value);
    const auto version = TRY(reader.get<std::uint32_t>());
    TRY(check_format_version(version, "the cluster state",
                             "Run the binary that the other nodes run."));
    return version;
}

}  // namespace aerolith
