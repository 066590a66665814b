#pragma once

#include <optional>

#include "cluster/origin.h"
#include "cluster/signing/hash_chain.h"
#include "cluster/signing/statement.h"

namespace aerolith {

/// Two statements of one signer that no honest member makes both of, or a log that no honest leader
/// signs. Whoever has the cluster's keys can judge it.
struct Evidence {
    static constexpr std::uint32_t kMaxLinks = 1u << 16;
    static constexpr std::size_t kMaxEntryBytes = 256u << 10;

    SignedStatement first, second;
    /// Two segments of different length: the head the longer one implies at the shorter one's
    /// index, and the links from there to its end.
    Digest implied{};
    std::vector<ChainLink> links;
    /// If the lie is in the content of the log, `second` is a segment, `links` lead to it from
    /// `implied`, and these are entries of those links, beginning with the first link's. One entry
    /// contradicts the kCommitted statement `first`. Two entries have timestamps that do not rise.
    std::vector<std::string> entries{};

    RaftNode accused() const { return first.statement.signer; }
};

/// Returns Statement::about for the kCommitted statement of a commit.
Digest name_of_commit(const Origin& origin);

/// What the statements contradict each other in; nothing when they do not.
std::optional<std::string> contradiction(const Digest& context, const Evidence& evidence);
/// The same, and both are genuine.
bool convicts(const Digest& context, const Signatures& signatures, const Evidence& evidence);

std::string encode_evidence(const Evidence& evidence);
/// Survives any input.
Result<Evidence> decode_evidence(std::string_view bytes);

}  // namespace aerolith
