#pragma once

#include "cluster/commands/checked_commit.h"
#include "cluster/signing/signing_member.h"
#include "cluster/state/committed_share.h"

namespace aerolith {

/// A member's signature of GroupCut::signed_bytes().
struct CutSignature {
    RaftNode node = 0;
    Ed25519Signature bytes{};

    void fields(auto& archive) {
        archive(node);
        for (std::uint8_t& byte : bytes) archive(byte);
    }
};

/// The value of a cut_key(): the decision to commit several `Prepare` entries of one group at one timestamp. The key has
/// the highest of their log indexes. See docs/internals/byzantine-cuts.md.
struct GroupCut {
    /// The entries of a cut are less than this far apart, which bounds the search for the cuts of an entry.
    static constexpr std::uint64_t kMaxSpan = 1024;

    /// The writes that one gateway makes in the cut for one role.
    struct Author {
        RaftNode gateway = 0;
        std::uint32_t role = 0;
        ShareScope scope{};
        void fields(auto& archive) { archive(gateway, role, scope); }
    };

    /// Bit n % 8 of byte n / 8 stands for the entry that is n before the last.
    std::string entries;
    std::vector<Author> authors{};
    std::vector<CutSignature> signatures{};
    void fields(auto& archive) { archive(entries, authors, signatures); }

    /// Adds the entry that is `distance` before the last. REQUIRES: distance < kMaxSpan.
    void add_entry(std::uint64_t distance);
    /// Returns whether `entries` has the entry that is `distance` before the last.
    static bool has_entry(std::string_view entries, std::uint64_t distance);

    /// Returns the bytes that a member signs. They cover the row except for `signatures`, and the locks in `conditions`.
    std::string signed_bytes(std::string_view cluster, std::string_view key,
                             const CommitConditions& conditions) const;
};

/// Returns how many signatures a cut of the group needs: f + 1. Returns 0 if the group does not exist or tolerates no
/// faulty member, and can therefore have no cuts.
Result<std::size_t> signatures_for_cut(MvccStore& store, std::uint64_t group);
/// Returns whether `signature` is that of a member of the cluster for `bytes`. All replicas reach the same result.
Result<bool> is_signed_by_member(MvccStore& store, const SigningOptions& signing,
                                 std::string_view bytes, const CutSignature& signature);
/// Returns whether enough nodes have signed the cut with this cut_key() and these conditions.
Result<bool> is_confirmed_cut(MvccStore& store, const SigningOptions& signing, std::string_view key,
                              const GroupCut& cut, const CommitConditions& conditions);

}  // namespace aerolith
