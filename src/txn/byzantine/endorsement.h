#pragma once

#include <map>
#include <set>

#include "cluster/commands/write_transaction.h"
#include "cluster/state/committed_share.h"
#include "cluster/state/member_keys.h"
#include "storage/encoding/fields.h"

// What endorsers sign and replicas verify; see docs/internals/endorsement.md. On disk:
//   system index 41: 's' stamp(u32 BE) -> empty; the row's commit timestamp is that of the last write under the stamp
//                    'e' node(u64 BE)  -> the Endorsements of this gateway's last endorsed commit
namespace aerolith {

inline constexpr std::uint32_t kEndorsementIndex = 41;

/// The violation, and the detail of the error 40001, of a commit whose endorsements no longer hold.
inline constexpr std::string_view kOutdatedEndorsement =
    "The endorsements have expired, or an endorsed table has changed since they were signed.";

/// Stands for a set of keys of endorsed tables. There are fewer than 200,000 stamps, so unrelated keys can share one.
using Stamp = std::uint32_t;
std::string stamp_key(Stamp stamp);
std::string endorsements_key(RaftNode gateway);

/// Collects the keys that a transaction reads, or those that it writes. If a read and a write have a key in common,
/// they have a stamp in common.
class StampCollector {
  public:
    /// REQUIRES: `key` begins with an index id.
    void add_key(std::string_view key);
    /// Adds all keys of an index.
    void add_index(std::uint32_t index) { keys_[index].reset(); }
    std::set<Stamp> of_reads() const;
    std::set<Stamp> of_writes() const;

  private:
    std::map<std::uint32_t, std::optional<std::set<Stamp>>> keys_;  // by index; nullopt for all
};

/// The place of a `Prepare` in the log of a commit group.
struct SharePlace {
    std::uint64_t group = 0, index = 0;
    void fields(auto& archive) { archive(group, index); }
};

/// The writes of a commit in the system group that endorsers sign. A decision commits one `Prepare` and can be
/// inserted only once, so the signatures fit no other writes and no other commit.
struct EndorsedCommit {
    struct Decision {
        SharePlace place;
        std::string share;  ///< an encoded CommittedShare; empty for an abort or a deletion
        void fields(auto& archive) { archive(place, share); }
    };
    RaftNode gateway = 0;
    std::vector<Decision> decisions{};
    std::set<Stamp> stamps{};

    /// Adds any write to the system group. `row` is nullopt for a deletion.
    void add(std::string_view key, std::optional<std::string_view> row);
    void fields(auto& archive) { archive(gateway, decisions, stamps); }
};

/// A node's statement that it has executed a transaction, and got the commit's writes to the endorsed tables.
struct Endorsement {
    RaftNode node = 0;
    std::uint32_t database = 0;
    Timestamp snapshot;        ///< at which the node has executed the statements
    std::int64_t expires = 0;  ///< in microseconds since the Unix epoch
    std::set<Stamp> reads{};   ///< cover the keys of endorsed tables that it has read or written
    Ed25519Signature signature{};

    std::string signed_bytes(const EndorsedCommit& commit) const;
    /// Returns whether a current member other than the gateway has signed this for `commit`.
    Result<bool> is_genuine(const EndorsedCommit& commit, MvccStore& store) const;
    /// Returns whether no commit that `store` has applied has written a stamp of `reads` after `snapshot`.
    Result<bool> has_current_reads(MvccStore& store) const;
    void fields(auto& archive) {
        archive(node, database, snapshot, expires, reads);
        for (std::uint8_t& byte : signature) archive(byte);
    }
};

/// Returns f, the number of endorsements that a commit needs in addition to its gateway's signature.
Result<std::size_t> required_endorsements(MvccStore& store);

}  // namespace aerolith
