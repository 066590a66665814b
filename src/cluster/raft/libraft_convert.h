#pragma once

#include <cstdbool>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <span>

#include "cluster/raft/raft_message.h"

// libraft's header has static assertions that define types inside sizeof, which C++ rejects, so they are disabled here.
// They were checked when the library was compiled. Only libraft_*.cpp include this file.
extern "C" {
#pragma push_macro("static_assert")
#define static_assert(...)
#include <raft.h>
#pragma pop_macro("static_assert")
}

static_assert(RAFT_VERSION_NUMBER == 2201, "RaftGuards are made for libraft 0.22.1");

namespace aerolith {

/// Owns a batch of entries in libraft's representation. libraft reads only configuration entries, so command payloads
/// are not copied.
class LibraftEntries {
  public:
    explicit LibraftEntries(std::span<const RaftEntry> entries);
    ~LibraftEntries();
    LibraftEntries(const LibraftEntries&) = delete;
    LibraftEntries& operator=(const LibraftEntries&) = delete;

    raft_entry* array() const { return array_; }
    unsigned count() const { return count_; }
    /// Passes ownership of the payload buffer to libraft.
    void give_up_content() { content_ = nullptr; }

  private:
    unsigned count_;
    raft_entry* array_;
    void* content_;
};

/// Converts a configuration. The caller must close the result or pass its ownership to libraft.
raft_configuration to_libraft(const RaftConfiguration& configuration);
RaftConfiguration from_libraft(const raft_configuration& configuration);

/// Returns the address by which libraft knows a member: its id in decimal.
std::string libraft_address(RaftNode id);

/// A message in libraft's representation. The caller owns the entries. libraft takes ownership of snapshot data if it
/// accepts or answers the message; otherwise call free_snapshot().
class LibraftMessage {
  public:
    LibraftMessage(const RaftMessage& message, LibraftEntries& entries);
    LibraftMessage(const LibraftMessage&) = delete;
    LibraftMessage& operator=(const LibraftMessage&) = delete;
    raft_message* get() { return &message_; }
    void free_snapshot();

  private:
    void fill(const AppendEntries& body, RaftTerm term, LibraftEntries& entries);
    void fill(const AppendEntriesResult& body, RaftTerm term, LibraftEntries& entries);
    void fill(const RequestVote& body, RaftTerm term, LibraftEntries& entries);
    void fill(const RequestVoteResult& body, RaftTerm term, LibraftEntries& entries);
    void fill(const InstallSnapshot& body, RaftTerm term, LibraftEntries& entries);
    void fill(const TimeoutNow& body, RaftTerm term, LibraftEntries& entries);

    std::string address_;
    raft_message message_{};
};

/// Converts an outgoing message. Its entries and snapshot are left empty, to be filled from the RaftLog.
RaftMessage from_libraft(const raft_message& message);

}  // namespace aerolith
