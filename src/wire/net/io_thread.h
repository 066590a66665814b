#pragma once

#include <memory>
#include <span>
#include <unordered_set>

#include "runtime/io_executor.h"

namespace aerolith {

class Connection;

/// An event loop thread that serves client connections, with the state that those connections share.
class IoThread final : public IoExecutor {
  public:
    IoThread(std::string name, std::chrono::microseconds poll)
        : IoExecutor(std::move(name), poll), scratch_(new char[kScratchBytes]) {}
    ~IoThread() override { stop(); }

    /// Returns the buffer that sockets are read into before the data is copied to its connection.
    std::span<char> scratch() { return {scratch_.get(), kScratchBytes}; }
    std::unordered_set<Connection*>& connections() { return connections_; }
    /// Records that `connection` is being served, for has_one_client(). Called on the event loop.
    void note_turn(const void* connection) {
        const bool is_same = std::exchange(last_served_, connection) == connection;
        turns_in_a_row_.store(is_same ? turns_in_a_row_.load(std::memory_order_relaxed) + 1 : 0,
                              std::memory_order_relaxed);
    }
    bool has_one_client() const override {
        return turns_in_a_row_.load(std::memory_order_relaxed) >= kTurnsOfOneClient;
    }

  private:
    static constexpr std::size_t kScratchBytes = 64 * 1024;
    /// has_one_client() is true once the same connection has been served this many times in a row, which is more than a
    /// short transaction needs.
    static constexpr std::uint64_t kTurnsOfOneClient = 16;

    std::unique_ptr<char[]> scratch_;
    std::unordered_set<Connection*> connections_;
    const void* last_served_ = nullptr;
    std::atomic<std::uint64_t> turns_in_a_row_{0};
};

}  // namespace aerolith
